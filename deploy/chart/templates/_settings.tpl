{{/* The URL of Pangolin's dashboard. It is empty if the user brings the stack. */}}
{{- define "pic.endpoint" -}}
{{ (.Values.pangolin).url | default "" | trimSuffix "/" }}
{{- end }}

{{/* The names of the sites, with commas. */}}
{{- define "pic.siteNames" -}}
{{- $name := (.Values.site).name | default .Release.Name -}}
{{ $name }}{{ if eq (int (.Values.site).count) 2 }},{{ $name }}-2{{ end }}
{{- end }}

{{/* The sites that the pod creates and that get a newt, as a list in JSON. */}}
{{- define "pic.ownSites" -}}
{{- if and (include "pic.endpoint" .) (ne (toString (.Values.site).create) "false") -}}
{{ include "pic.siteNames" . | splitList "," | toJson }}
{{- else -}}
[]
{{- end }}
{{- end }}

{{/* The TCP port of a URL. */}}
{{- define "pic.port" -}}
{{- $url := urlParse . -}}
{{ regexFind ":[0-9]+$" $url.host | trimPrefix ":" | default (ternary "80" "443" (eq $url.scheme "http")) }}
{{- end }}

{{/* The settings of a stack that the pod creates, as JSON. */}}
{{- define "pic.settings" -}}
{{- $settings := dict
  "targets" (ternary (list "pangolin-api" "pihole") (list "pangolin-api") .Values.pihole.enabled)
  "pangolinUrl" .Values.pangolin.apiUrl
  "pangolinOrg" .Values.pangolin.org
  "registerNamespace" .Release.Namespace
  "defaultTunnel" (include "pic.siteNames" .)
  "ingressStatus" (urlParse .Values.pangolin.url).hostname }}
{{- if .Values.pangolin.ca }}
{{- $_ := set $settings "pangolinCa" "/etc/pic/ca.crt" }}
{{- end }}
{{- /* Only the holder of the Lease writes to the volume, so a lock of another pod is left over. */}}
{{- if and (eq .Values.mode "watch") (not .Values.state.url) (ne (toString .Values.state.volume.enabled) "false") }}
{{- $_ := set $settings "lockTimeout" "10s" }}
{{- end }}
{{- range $key, $value := .Values.settings }}
{{- $_ := set $settings $key $value }}
{{- end }}
{{- toJson $settings }}
{{- end }}

{{/* What the init container reads. */}}
{{- define "pic.setup" -}}
{{ dict
  "settings" (include "pic.settings" . | fromJson)
  "endpoint" (include "pic.endpoint" .)
  "sites" (include "pic.ownSites" . | fromJsonArray)
  "keySecret" .Values.pangolinApi.secret | toPrettyJson }}
{{- end }}

{{/*
Sets the values that follow from others, in place. Helm promises no order of files, so each file that
reads such a value includes this first. Without pangolin.url, every "auto" means "off".
*/}}
{{- define "pic.derive" -}}
{{- $volume := false }}
{{- $classes := list }}
{{- if include "pic.endpoint" . }}
{{- $settings := include "pic.settings" . | fromJson }}
{{- $patterns := $settings.ingressClasses | default (list "pangolin") }}
{{- range $name, $needed := dict
  "defaultClass" (has "" $patterns)
  "gatewayApi" (has "httproute" ($settings.sources | default list))
  "traefik" $settings.controllers
  "ingressStatus" (not (has (toString $settings.ingressStatus | lower) (list "" "off" "false")))
  "readSecrets" $settings.readSecrets }}
{{- if $needed }}
{{- $_ := set $.Values.rbac $name true }}
{{- end }}
{{- end }}
{{- $_ := set .Values.rbac "appNamespaces" (.Values.rbac.appNamespaces | default $settings.namespaces | default list) }}
{{- $_ := set .Values.pihole "enabled" (has "pihole" $settings.targets) }}
{{- $_ := set .Values.pangolinApi "enabled" true }}
{{- $volume = not .Values.state.url }}
{{- range $patterns }}
{{- if regexMatch "^[a-z0-9][a-z0-9.-]*$" . }}
{{- $classes = append $classes . }}
{{- end }}
{{- end }}
{{- end }}
{{- if eq (toString .Values.state.volume.enabled) "auto" }}
{{- $_ := set .Values.state.volume "enabled" $volume }}
{{- end }}
{{- if eq (toString .Values.ingressClasses) "auto" }}
{{- $_ := set .Values "ingressClasses" $classes }}
{{- end }}
{{- end }}
