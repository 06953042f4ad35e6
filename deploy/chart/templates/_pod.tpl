{{/* What the pods of the watcher and of the CronJob share. */}}
{{- define "pic.pod" -}}
serviceAccountName: {{ .Release.Name }}-{{ include "pic.account" . }}
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  seccompProfile: {type: RuntimeDefault}
{{- range $field, $value := pick .Values.pod "imagePullSecrets" "nodeSelector" "tolerations" }}
{{- if $value }}
{{ $field }}: {{ toJson $value }}
{{- end }}
{{- end }}
volumes:
  - name: tmp
    emptyDir: {sizeLimit: 1Gi}
  - name: stacks
    projected:
      sources:
        - configMap: {name: {{ .Release.Name }}-stacks, optional: true}
        - secret:
            name: {{ quote .Values.secret }}
            optional: true
            items: [{key: Pulumi.{{ .Values.stack }}.yaml, path: Pulumi.{{ .Values.stack }}.yaml}]
  {{- if .Values.state.volume.enabled }}
  - name: state
    persistentVolumeClaim: {claimName: {{ .Release.Name }}-state}
  {{- end }}
{{- end }}

{{/* What their containers share. */}}
{{- define "pic.container" -}}
image: {{ include "pic.image" . | quote }}
env:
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
  - {name: stacks, mountPath: /app/stacks, readOnly: true}
  {{- if .Values.state.volume.enabled }}
  - {name: state, mountPath: /state}
  {{- end }}
{{- end }}
