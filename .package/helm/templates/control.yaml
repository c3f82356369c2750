{{- $name := printf "%s-control" .Release.Name }}
{{- $role := dict "root" . "role" "control" }}
# Gives each control node a name that it keeps when its address changes.
apiVersion: v1
kind: Service
metadata: {name: {{ $name }}, labels: {{ include "suodi.labels" $role }}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # they find each other before they are ready
  selector: {{ include "suodi.labels" $role }}
  ports: [{name: feed, port: 7071}, {name: raft, port: 7072}, {name: probe, port: 9100}]
---
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }}-api, labels: {{ include "suodi.labels" $role }}}
spec:
  {{- toYaml .Values.control.service | nindent 2 }}
  selector: {{ include "suodi.labels" $role }}
  ports: [{name: https, port: 443, targetPort: api}]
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
  replicas: 3
  serviceName: {{ $name }}
  podManagementPolicy: Parallel # a new cluster begins when all are there; upgrades go from one to the next
  selector: {matchLabels: {{ include "suodi.labels" $role }}}
  template:
    metadata: {labels: {{ include "suodi.labels" $role }}}
    spec:
      {{- include "suodi.pod" $role | nindent 6 }}
      {{- with .Values.control.serviceAccount }}
      serviceAccountName: {{ . }}
      {{- end }}
      containers:
        - name: suodi
          {{- include "suodi.container" $role | nindent 10 }}
          command: [/usr/bin/suodi]
          args:
            - serve
            - --data=/var/lib/suodi
            - --voters=3
            - --join={{ include "suodi.feeds" . }}
            - --advertise=$(POD).{{ $name }}:7072
            - --api=:7070
            - --feed=:7071
            - --raft=:7072
            - --probe=:9100
            - --base-url={{ .Values.baseURL }}
            {{- range .Values.control.args }}
            - {{ . | quote }}
            {{- end }}
          envFrom: [{secretRef: {name: {{ .Values.secret }}}}]
          env: # the last two are for `kubectl exec`
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: SUODI_ADDR, value: "https://localhost:7070"}
            - {name: SUODI_CA, value: /var/lib/suodi/identity/ca.pem}
          ports: [{name: api, containerPort: 7070}, {name: feed, containerPort: 7071}, {name: raft, containerPort: 7072}, {name: probe, containerPort: 9100}]
          resources: {{- toYaml .Values.control.resources | nindent 12 }}
  {{- include "suodi.volume" .Values.control.disk | nindent 2 }}
