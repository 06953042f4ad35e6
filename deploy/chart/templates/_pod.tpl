{{/* The labels of a pod. Those that selectors use win. */}}
{{- define "pic.podLabels" -}}
{{ merge (include "pic.labels" . | fromYaml) (.Values.pod.labels | default dict) | toJson }}
{{- end }}

{{/* As whom and where a pod of any mode runs. */}}
{{- define "pic.placement" -}}
securityContext:
  runAsNonRoot: true
  {{- $user := .Values.pod.user | default 65532 }}
  {{- if ne (toString $user) "auto" }}
  runAsUser: {{ int64 $user }}
  runAsGroup: {{ int64 $user }}
  fsGroup: {{ int64 $user }}
  {{- end }}
  seccompProfile: {type: RuntimeDefault}
{{- range $field, $value := pick .Values.pod "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- if $value }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "pic.passphrase" -}}
- name: PULUMI_CONFIG_PASSPHRASE
  valueFrom:
    secretKeyRef: {name: {{ quote .Values.secret }}, key: passphrase, optional: true}
{{- end }}

{{/* What the pods of the watcher and of the CronJob share. */}}
{{- define "pic.pod" -}}
serviceAccountName: {{ .Release.Name }}-{{ include "pic.account" . }}
enableServiceLinks: false
{{ include "pic.placement" . }}
volumes:
  - name: tmp
    emptyDir: {sizeLimit: 1Gi}
  {{- if include "pic.endpoint" . }}
  - name: stacks
    emptyDir: {sizeLimit: 10Mi}
  - name: setup
    configMap: {name: {{ .Release.Name }}-setup}
  {{- else }}
  - name: stacks
    projected:
      sources:
        - configMap: {name: {{ .Release.Name }}-stacks, optional: true}
        - secret:
            name: {{ quote .Values.secret }}
            optional: true
            items: [{key: {{ include "pic.stackFile" . }}, path: {{ include "pic.stackFile" . }}}]
  {{- end }}
  {{- if .Values.state.volume.enabled }}
  - name: state
    persistentVolumeClaim: {claimName: {{ .Release.Name }}-state}
  {{- end }}
{{- if include "pic.endpoint" . }}
initContainers:
  # Writes the stack file, checks Pangolin, and creates the sites.
  - name: setup
    args: [init, "--stack={{ .Values.stack }}", --from-chart=/etc/pic/setup.json, --log-format=json]
    terminationMessagePolicy: FallbackToLogsOnError
    {{- include "pic.container" . | nindent 4 }}
{{- end }}
{{- end }}

{{/* What their containers share. */}}
{{- define "pic.container" -}}
image: {{ include "pic.image" . | quote }}
env:
  {{- include "pic.passphrase" . | nindent 2 }}
  {{- range $name, $source := include "pic.secrets" . | fromYaml }}
  - name: {{ $name }}
    valueFrom:
      secretKeyRef: {{ toJson $source }}
  {{- end }}
  - name: PULUMI_BACKEND_URL
    valueFrom:
      secretKeyRef: {name: {{ quote .Values.secret }}, key: backend, optional: true}
  - {name: GOMEMLIMIT, value: {{ quote .Values.pod.goMemoryLimit }}}
  - {name: GOGC, value: "100"}
  {{- $watches := eq .Values.mode "watch" }}
  {{- if and $watches (not (has "--no-publish" (.Values.pod.extraArgs | default list))) }}
  # A command that you run in this pod gives the same advice as the watcher.
  - {name: PIC_WATCHER, value: "true"}
  {{- end }}
  {{- if include "pic.endpoint" . }}
  # Lets messages name the values and the objects of this release.
  - name: PIC_CHART
    value: {{ dict
      "namespace" .Release.Namespace
      "secret" .Values.pangolinApi.secret
      "sites" (include "pic.ownSites" . | fromJsonArray)
      "workload" (ternary (printf "deployment/%s-watch" .Release.Name) "" $watches) | toJson | quote }}
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
  # Each pod has a new stack file, so the salt of a passphrase is in the state alone.
  - {name: PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER, value: "true"}
  {{- end }}
envFrom:
  - configMapRef: {name: {{ .Release.Name }}-backend, optional: true}
  - secretRef: {name: {{ quote .Values.state.credentialsSecret }}, optional: true}
resources: {{ toJson (get .Values .Values.mode).resources }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  {{- if include "pic.endpoint" . }}
  - {name: stacks, mountPath: /app/stacks}
  - {name: setup, mountPath: /etc/pic, readOnly: true}
  {{- else }}
  - {name: stacks, mountPath: /app/stacks, readOnly: true}
  {{- end }}
  {{- if .Values.state.volume.enabled }}
  - {name: state, mountPath: /state}
  {{- end }}
{{- end }}
