{{- /*
Refuses an upgrade that would take the quorum or the last ready edge. Kubernetes replaces the pods of a parallel set from
the highest number down. It waits for each, but does not look at those below, nor does it ask the disruption budget. The
policy of a set cannot be changed, and new control nodes must start together.
*/ -}}
{{- if and .Release.IsUpgrade (not .Values.allowDowntime) }}
  {{- /* spare is how many pods must be ready so that one of them can go. */}}
  {{- range $set := list
    (dict "role" "control" "count" 3 "spare" 3 "loss" "the quorum")
    (dict "role" "edge" "count" (int .Values.edges.count) "spare" 2 "loss" "the last ready edge") }}
    {{- $name := printf "%s-%s" $.Release.Name $set.role }}
    {{- $running := int (dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name)) }}
    {{- $down := list }}
    {{- $staying := 0 }}
    {{- $readyAboveDown := false }}
    {{- range $i := until $running }}
      {{- $podName := printf "%s-%d" $name $i }}
      {{- $pod := lookup "v1" "Pod" $.Release.Namespace $podName }}
      {{- $ready := false }}
      {{- range dig "status" "conditions" list $pod }}
        {{- if and (eq .type "Ready") (eq .status "True") }}
          {{- $ready = not (dig "metadata" "deletionTimestamp" "" $pod) }}
        {{- end }}
      {{- end }}
      {{- if not $ready }}
        {{- $down = append $down $podName }}
      {{- else }}
        {{- $readyAboveDown = not (empty $down) }}
        {{- if lt $i $set.count }}{{ $staying = add1 $staying }}{{ end }}
      {{- end }}
    {{- end }}
    {{- if and $readyAboveDown (lt (int $staying) $set.spare) }}
      {{- fail (printf "this upgrade would take %s, because these pods are not ready: %s. Bring them back first, or accept the downtime with --set allowDowntime=true" $set.loss (join ", " $down)) }}
    {{- end }}
  {{- end }}
{{- end }}
