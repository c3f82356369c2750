{{- $name := printf "%s-edge" .Release.Name }}
{{- $role := dict "root" . "role" "edge" }}
{{- $canSleep := semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}, labels: {{ include "suodi.labels" $role }}}
spec:
  {{- toYaml .Values.edges.service | nindent 2 }}
  selector: {{ include "suodi.labels" $role }}
  ports: [{name: http, port: 80, targetPort: http}, {name: https, port: 443, targetPort: https}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ $name }}}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {{ include "suodi.labels" $role }}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $name }}, labels: {{ include "suodi.labels" $role }}}
spec:
  replicas: {{ .Values.edges.count }}
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  minReadySeconds: 35 # for a load balancer to take up a new edge; some versions of Kubernetes ignore it with Parallel
  selector: {matchLabels: {{ include "suodi.labels" $role }}}
  template:
    metadata: {labels: {{ include "suodi.labels" $role }}}
    spec:
      {{- include "suodi.pod" $role | nindent 6 }}
      containers:
        - name: suodi-edge
          {{- include "suodi.container" $role | nindent 10 }}
          # An edge serves for 35 s after its pod is deleted: load balancers check every 10 s, and want up to three
          # failures. Where it can, it stays ready for most of that time, since nodes drop traffic for a pod that is not.
          {{- if $canSleep }}
          lifecycle: {preStop: {sleep: {seconds: 25}}}
          {{- end }}
          command: [/usr/bin/suodi-edge]
          args:
            - --data=/var/lib/suodi
            - --id=$(POD)
            - --upstream={{ include "suodi.feeds" . }}
            - --listen=:8080
            - --tls=:8443
            - --probe=:9100
            - --drain-delay={{ ternary "10s" "35s" $canSleep }}
            {{- range .Values.edges.args }}
            - {{ . | quote }}
            {{- end }}
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: SUODI_EDGE_CLUSTER_SECRET, valueFrom: {secretKeyRef: {name: {{ .Values.secret }}, key: SUODI_EDGE_CLUSTER_SECRET}}}
            - {name: SUODI_EDGE_PROBE_TOKEN, valueFrom: {secretKeyRef: {name: {{ .Values.secret }}, key: SUODI_PROBE_TOKEN, optional: true}}}
          ports: [{name: http, containerPort: 8080}, {name: https, containerPort: 8443}, {name: probe, containerPort: 9100}]
          resources: {{- toYaml .Values.edges.resources | nindent 12 }}
  {{- include "suodi.volume" .Values.edges.disk | nindent 2 }}
