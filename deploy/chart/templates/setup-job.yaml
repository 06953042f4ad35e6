{{- define "pic.setupJob" -}}
# Like the watcher, it tries until the values are right. A failed Job would stay failed.
backoffLimit: 2147483647
template:
  metadata:
    labels: {{ include "pic.podLabels" . }}
    {{- include "pic.podAnnotations" . | nindent 4 }}
  spec: {{- include "pic.pod" . | nindent 4 }}
    {{- include "pic.affinity" (list . dict) | nindent 4 }}
    restartPolicy: OnFailure
    containers: {{- include "pic.setupContainer" . | nindent 6 }}
{{- end }}

{{- include "pic.derive" . }}
{{- if and (eq .Values.mode "cronjob") (include "pic.writesStack" .) }}
{{- $spec := include "pic.setupJob" . }}
{{- /* The spec of a Job cannot change, so each change and each revision gets a new name. */}}
{{- $hash := print $spec (include "pic.setup" .) (.Values.pangolin).ca .Values.state.url .Release.Revision | sha256sum | trunc 8 }}
# Checks the values and creates the sites at once, so that newt and the volume need not wait for the
# schedule. It deploys no host. It is no hook, because Helm would run that only once newt is ready.
# It has no time to live, because Argo CD and Flux would create it again.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ regexReplaceAll "[-.]+$" (trunc 48 .Release.Name) "" }}-setup-{{ $hash }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "pic.labels" . }}
spec: {{- $spec | nindent 2 }}
{{- end }}
