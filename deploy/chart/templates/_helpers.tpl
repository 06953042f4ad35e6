{{/* The name and namespace of an object. Takes the root and the end of the name. */}}
{{- define "pic.named" -}}
name: {{ (first .).Release.Name }}-{{ last . }}
namespace: {{ (first .).Release.Namespace | quote }}
{{- end }}

{{/* The account of the mode. */}}
{{- define "pic.account" -}}
{{ get (dict "watch" "watch" "cronjob" "up" "operator" "up" "pipeline" "preview") .Values.mode }}
{{- end }}

{{- define "pic.labels" -}}
{app.kubernetes.io/name: pic, app.kubernetes.io/component: {{ include "pic.account" . }}}
{{- end }}

{{- define "pic.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- with .Values.image.digest }}@{{ . }}{{ end }}
{{- end }}

{{/* The name of the stack file, which leaves out the organisation. */}}
{{- define "pic.stackFile" -}}
Pulumi.{{ base .Values.stack }}.yaml
{{- end }}

{{/*
The name of a Stack object. Takes the root and the stack. The operator adds -workspace, for a Service
and for a StatefulSet of at most 52 characters.
*/}}
{{- define "pic.stackObject" -}}
{{- $name := printf "%s-%s" (first .).Release.Name (base (last .)) | lower -}}
{{ regexReplaceAll "-+$" (regexReplaceAll "[_.]" $name "-" | trunc 42) "" }}
{{- end }}

{{/* The variables of the targets, which must come from Secrets. */}}
{{- define "pic.secrets" -}}
{{- if .Values.pihole.enabled }}
{{- if not (.Values.settings).piholeUrl }}
PIHOLE_URL: {name: {{ quote .Values.pihole.secret }}, key: url}
{{- end }}
PIHOLE_PASSWORD: {name: {{ quote .Values.pihole.secret }}, key: password}
{{- end }}
{{- if .Values.pangolinApi.enabled }}
{{- if not (include "pic.endpoint" .) }}
PANGOLIN_URL: {name: {{ quote .Values.pangolinApi.secret }}, key: url}
PANGOLIN_ORG: {name: {{ quote .Values.pangolinApi.secret }}, key: org}
{{- end }}
PANGOLIN_API_KEY: {name: {{ quote .Values.pangolinApi.secret }}, key: key}
{{- end }}
{{- end }}
