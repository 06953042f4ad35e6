{{- include "pic.derive" . }}
{{- with .Values.stackFile }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "pic.named" (list $ "stacks") | nindent 2 }}
data: {{- dict (include "pic.stackFile" $) . | toYaml | nindent 2 }}
{{- end }}
{{- $url := ternary "file:///state" .Values.state.url .Values.state.volume.enabled }}
{{- if and $url (has .Values.mode (list "watch" "cronjob")) }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "pic.named" (list $ "backend") | nindent 2 }}
data:
  PULUMI_BACKEND_URL: {{ quote $url }}
{{- end }}
{{- if and .Values.state.volume.enabled (not .Values.state.volume.existingClaim) }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- include "pic.named" (list $ "state") | nindent 2 }}
  # The hosts outlive the release, so their state does too.
  annotations: {helm.sh/resource-policy: keep}
spec:
  accessModes: [ReadWriteOnce]
  {{- with .Values.state.volume.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ quote .Values.state.volume.size }}}
{{- end }}
