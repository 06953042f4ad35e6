{{- include "pic.derive" . }}
{{- if eq .Values.mode "watch" }}
{{- $labels := include "pic.labels" . }}
{{- $several := gt (int .Values.watch.replicas) 1 }}
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "pic.named" (list $ "watch") | nindent 2 }}
  labels: {{ $labels }}
spec:
  replicas: {{ .Values.watch.replicas }}
  # The watcher is ready after its first run, which may be long.
  progressDeadlineSeconds: 1800
  {{- if .Values.state.volume.enabled }}
  # A rolling update would need maxUnavailable: 1, and Helm 3 would then wait for no pod.
  strategy: {type: Recreate}
  {{- else }}
  # Server-side apply can later remove these fields only if they are written here.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  {{- end }}
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ include "pic.podLabels" . }}
      {{- $setup := "" }}
      {{- if include "pic.writesStack" . }}
      {{- $setup = print (include "pic.setup" .) ((.Values.pangolin).ca | default "") }}
      {{- end }}
      {{- $annotations := deepCopy (.Values.pod.annotations | default dict) }}
      {{- with print .Values.stackFile .Values.state.url $setup }}
      {{- /* A changed setting restarts the watcher. */}}
      {{- $_ := set $annotations "checksum/stack" (sha256sum .) }}
      {{- end }}
      {{- with $annotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec: {{- include "pic.pod" . | nindent 6 }}
      {{- include "pic.affinity" (list . (ternary (fromYaml $labels) dict $several)) | nindent 6 }}
      {{- include "pic.initContainers" . | nindent 6 }}
      terminationGracePeriodSeconds: 60
      containers:
        - name: pic
          args:
            - watch
            - --stack={{ .Values.stack }}
            - --listen=:8080
            # If you add --page, only `kubectl port-forward` reaches it.
            - --page-listen=127.0.0.1:8081
            - --log-format=json
            - --leader-elect
            {{- range .Values.pod.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- include "pic.container" . | nindent 10 }}
          ports:
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
---
apiVersion: v1
kind: Service
metadata: {{- include "pic.named" (list $ "watch") | nindent 2 }}
  labels: {{ $labels }}
spec:
  selector: {{ $labels }}
  ports:
    - {name: http, port: 8080, targetPort: http}
{{- if $several }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "pic.named" (list $ "watch") | nindent 2 }}
spec:
  minAvailable: 1
  selector:
    matchLabels: {{ $labels }}
{{- end }}
{{- end }}
