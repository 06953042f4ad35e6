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
{{- include "pic.scheduling" . }}
{{- end }}

{{/* The values of pod that newt takes too. */}}
{{- define "pic.scheduling" }}
{{- range $field, $value := pick .Values.pod "hostAliases" "imagePullSecrets" "nodeSelector" "priorityClassName" "tolerations" }}
{{- if $value }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* Takes the root, and the labels of the pods that should be on different nodes, if there are any. */}}
{{- define "pic.affinity" -}}
{{- $affinity := deepCopy ((first .).Values.pod.affinity | default dict) }}
{{- if and (last .) (not (hasKey $affinity "podAntiAffinity")) }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (last .)) }}
{{- $preferred := list (dict "weight" 100 "podAffinityTerm" $term) }}
{{- $_ := set $affinity "podAntiAffinity" (dict "preferredDuringSchedulingIgnoredDuringExecution" $preferred) }}
{{- end }}
{{- with $affinity }}affinity: {{ toJson . }}{{ end }}
{{- end }}

{{- define "pic.podAnnotations" -}}
{{ with .Values.pod.annotations }}annotations: {{ toJson . }}{{ end }}
{{- end }}

{{/* Takes the value image or newt.image. */}}
{{- define "pic.pullPolicy" -}}
{{ with .pullPolicy }}imagePullPolicy: {{ . }}{{ end }}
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
  {{- if include "pic.writesStack" . }}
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
    persistentVolumeClaim: {claimName: {{ include "pic.claim" . | quote }}}
  {{- end }}
  {{- range include "pic.credentials" . | fromYaml }}
  # It is optional, so that pic itself can say what is missing.
  - name: {{ .volume }}
    secret: {secretName: {{ quote .name }}, optional: true, items: [{key: {{ .key }}, path: {{ .key }}}]}
  {{- end }}
{{- end }}

{{/* The container that writes the stack file, checks the values, and creates the sites. */}}
{{- define "pic.setupContainer" -}}
- name: setup
  args: [init, "--stack={{ .Values.stack }}", --from-chart=/etc/pic/setup.json, --log-format=json]
  terminationMessagePolicy: FallbackToLogsOnError
  {{- include "pic.container" . | nindent 2 }}
{{- end }}

{{- define "pic.initContainers" -}}
{{- if include "pic.writesStack" . -}}
initContainers: {{- include "pic.setupContainer" . | nindent 2 }}
{{- end }}
{{- end }}

{{/* What their containers share. */}}
{{- define "pic.container" -}}
image: {{ include "pic.image" . | quote }}
{{ include "pic.pullPolicy" .Values.image }}
env:
  {{- include "pic.passphrase" . | nindent 2 }}
  {{- range $name, $source := include "pic.addresses" . | fromYaml }}
  - name: {{ $name }}
    valueFrom:
      secretKeyRef: {{ toJson $source }}
  {{- end }}
  {{- range $name, $source := include "pic.credentials" . | fromYaml }}
  # Kubernetes updates a file when its Secret changes, but never a variable.
  - {name: {{ $name }}_FILE, value: /etc/pic-{{ $source.volume }}/{{ $source.key }}}
  {{- end }}
  - name: PULUMI_BACKEND_URL
    valueFrom:
      secretKeyRef: {name: {{ quote .Values.secret }}, key: backend, optional: true}
  - {name: GOMEMLIMIT, value: {{ quote .Values.pod.goMemoryLimit }}}
  - {name: GOGC, value: "100"}
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
  {{- $watches := eq .Values.mode "watch" }}
  {{- if and $watches (not (has "--no-publish" (.Values.pod.extraArgs | default list))) }}
  # A command that you run in this pod gives the same advice as the watcher.
  - {name: PIC_WATCHER, value: "true"}
  {{- end }}
  {{- if include "pic.writesStack" . }}
  # Lets messages name the values and the objects of this release.
  - name: PIC_CHART
    value: {{ dict
      "namespace" .Release.Namespace
      "secret" (include "pic.keySecret" .)
      "piholeSecret" .Values.pihole.secret
      "claim" (include "pic.claim" .)
      "sites" (include "pic.ownSites" . | fromJsonArray)
      "workload" (ternary (printf "deployment/%s-watch" .Release.Name) "" $watches) | toJson | quote }}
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
  {{- if include "pic.writesStack" . }}
  - {name: stacks, mountPath: /app/stacks}
  - {name: setup, mountPath: /etc/pic, readOnly: true}
  {{- else }}
  - {name: stacks, mountPath: /app/stacks, readOnly: true}
  {{- end }}
  {{- if .Values.state.volume.enabled }}
  - {name: state, mountPath: /state}
  {{- end }}
  {{- range include "pic.credentials" . | fromYaml }}
  - {name: {{ .volume }}, mountPath: /etc/pic-{{ .volume }}, readOnly: true}
  {{- end }}
{{- end }}
