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

{{/* The addresses of the targets that come from Secrets, by variable. */}}
{{- define "pic.addresses" -}}
{{- if and (include "pic.uses" (list . "pihole")) (not (.Values.settings).piholeUrl) }}
PIHOLE_URL: {name: {{ quote .Values.pihole.secret }}, key: url}
{{- end }}
{{- if and (include "pic.keySecret" .) (not (include "pic.endpoint" .)) }}
PANGOLIN_URL: {name: {{ quote .Values.pangolinApi.secret }}, key: url}
PANGOLIN_ORG: {name: {{ quote .Values.pangolinApi.secret }}, key: org}
{{- end }}
{{- end }}

{{/* The password and the key of the targets, by variable. */}}
{{- define "pic.credentials" -}}
{{- if include "pic.uses" (list . "pihole") }}
PIHOLE_PASSWORD: {name: {{ quote .Values.pihole.secret }}, key: password, volume: pihole}
{{- end }}
{{- with include "pic.keySecret" . }}
PANGOLIN_API_KEY: {name: {{ quote . }}, key: key, volume: pangolin}
{{- end }}
{{- end }}

{{/* The PersistentVolumeClaim with the state; empty if there is none. */}}
{{- define "pic.claim" -}}
{{- if .Values.state.volume.enabled }}
{{- .Values.state.volume.existingClaim | default (printf "%s-state" .Release.Name) }}
{{- end }}
{{- end }}
