{{/* The URL of Pangolin's dashboard. It is empty if the pod creates no site. */}}
{{- define "pic.endpoint" -}}
{{ (.Values.pangolin).url | default "" | trimSuffix "/" }}
{{- end }}

{{/* The URL of the Integration API, which Pangolin 1.29 and later serve at the dashboard's. */}}
{{- define "pic.apiUrl" -}}
{{ .Values.pangolin.apiUrl | default (print (include "pic.endpoint" .) "/api/v1/integration") }}
{{- end }}

{{/* Not empty for Pangolin Cloud, whose dashboard is not the address of the hosts. */}}
{{- define "pic.isCloud" -}}
{{ if eq (lower (urlParse (include "pic.endpoint" .)).hostname) "app.pangolin.net" }}true{{ end }}
{{- end }}

{{/* Not empty if the pod writes its stack file from the values. Otherwise the user brings the stack. */}}
{{- define "pic.writesStack" -}}
{{ if or (include "pic.endpoint" .) .Values.settings }}true{{ end }}
{{- end }}

{{/* The targets of a stack that the pod writes, as a list in JSON. */}}
{{- define "pic.targets" -}}
{{- $settings := .Values.settings | default dict }}
{{- $targets := list }}
{{- if include "pic.endpoint" . }}
{{- $targets = list "pangolin-api" }}
{{- else if $settings.tunnelNamespace }}
{{- $targets = list "pangolin" }}
{{- end }}
{{- if or .Values.pihole.enabled (and $settings.piholeUrl (not (include "pic.endpoint" .))) }}
{{- $targets = append $targets "pihole" }}
{{- end }}
{{- $settings.targets | default $targets | toJson }}
{{- end }}

{{/* Not empty if the pod needs a target. Takes the root, and pihole or pangolin-api. */}}
{{- define "pic.uses" -}}
{{- $root := first . }}
{{- if include "pic.writesStack" $root }}
{{- if has (last .) (include "pic.targets" $root | fromJsonArray) }}true{{ end }}
{{- else if (ternary $root.Values.pihole $root.Values.pangolinApi (eq (last .) "pihole")).enabled }}true{{ end }}
{{- end }}

{{/* Not empty if the pod writes a stack that exposes no host. */}}
{{- define "pic.piholeAlone" -}}
{{ if and (include "pic.writesStack" .) (eq (include "pic.targets" .) `["pihole"]`) }}true{{ end }}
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
{{- $settings := dict "targets" (include "pic.targets" . | fromJsonArray) "registerNamespace" .Release.Namespace }}
{{- if include "pic.endpoint" . }}
{{- $settings = merge $settings (dict
  "pangolinUrl" (include "pic.apiUrl" .)
  "pangolinOrg" .Values.pangolin.org
  "defaultTunnel" (include "pic.siteNames" .)) }}
{{- if not (include "pic.isCloud" .) }}
{{- $_ := set $settings "ingressStatus" (urlParse .Values.pangolin.url).hostname }}
{{- end }}
{{- end }}
{{- if (.Values.pangolin).ca }}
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

{{/* The Secret with the API key; empty if the pod needs none. */}}
{{- define "pic.keySecret" -}}
{{ if include "pic.uses" (list . "pangolin-api") }}{{ .Values.pangolinApi.secret }}{{ end }}
{{- end }}

{{/* The namespaces in which the operator's tunnels may be, as a list in JSON. Empty means all. */}}
{{- define "pic.tunnelNamespaces" -}}
{{- $more := .tunnelNamespaces | default list }}
{{- if kindIs "string" $more }}
{{- $more = regexFindAll "[a-z0-9.-]+" $more -1 }}
{{- end }}
{{- $places := prepend $more .tunnelNamespace }}
{{- if has "." $places }}
{{- $places = concat (without $places ".") (.namespaces | default (list "")) }}
{{- end }}
{{- if or (not .tunnelNamespace) (has "" $places) }}[]{{ else }}{{ uniq $places | toJson }}{{ end }}
{{- end }}

{{/* What the init container reads. */}}
{{- define "pic.setup" -}}
{{ dict
  "settings" (include "pic.settings" . | fromJson)
  "endpoint" (include "pic.endpoint" .)
  "sites" (include "pic.ownSites" . | fromJsonArray)
  "keySecret" (include "pic.keySecret" .) | toPrettyJson }}
{{- end }}

{{/*
Sets the values that follow from others, in place. Helm promises no order of files, so each file that
reads such a value includes this first. If the user brings the stack, every "auto" means "off".
*/}}
{{- define "pic.derive" -}}
{{- $volume := false }}
{{- $classes := list }}
{{- if include "pic.writesStack" . }}
{{- $settings := include "pic.settings" . | fromJson }}
{{- $patterns := $settings.ingressClasses | default (list "pangolin") }}
{{- range $name, $needed := dict
  "defaultClass" (has "" $patterns)
  "gatewayApi" (has "httproute" ($settings.sources | default list))
  "traefik" $settings.controllers
  "ingressStatus" (not (has ($settings.ingressStatus | default "" | toString | lower) (list "" "off" "false")))
  "readSecrets" $settings.readSecrets }}
{{- if $needed }}
{{- $_ := set $.Values.rbac $name true }}
{{- end }}
{{- end }}
{{- $_ := set .Values.rbac "appNamespaces" (.Values.rbac.appNamespaces | default $settings.namespaces | default list) }}
{{- if has "pangolin" $settings.targets }}
{{- $tunnels := include "pic.tunnelNamespaces" $settings | fromJsonArray }}
{{- $_ := set .Values.rbac "tunnelNamespaces" (.Values.rbac.tunnelNamespaces | default $tunnels) }}
{{- end }}
{{- $volume = not .Values.state.url }}
{{- range $patterns }}
{{- if and (regexMatch "^[a-z0-9][a-z0-9.-]*$" .) (not (include "pic.piholeAlone" $)) }}
{{- $classes = append $classes . }}
{{- end }}
{{- end }}
{{- end }}
{{- if eq (toString .Values.state.volume.enabled) "auto" }}
{{- $_ := set .Values.state.volume "enabled" (or $volume (not (empty .Values.state.volume.existingClaim))) }}
{{- end }}
{{- if eq (toString .Values.ingressClasses) "auto" }}
{{- $_ := set .Values "ingressClasses" $classes }}
{{- end }}
{{- end }}
