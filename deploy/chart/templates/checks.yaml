{{- include "pic.derive" . }}
{{- /* Refuses values that contradict each other. The schema checks each value alone. */}}
{{- $pangolin := .Values.pangolin | default dict }}
{{- $settings := .Values.settings | default dict }}
{{- $targets := include "pic.targets" . | fromJsonArray }}
{{- if and (not $pangolin.url) (or $pangolin.apiUrl $pangolin.org $pangolin.ca (.Values.site).name (eq (int (.Values.site).count) 2)) }}
{{- fail "the values pangolin and site need pangolin.url, the URL of Pangolin's dashboard" }}
{{- end }}
{{- if include "pic.writesStack" . }}
{{- if not $targets }}
{{- fail "the values name no target: set pangolin.url for Pangolin's Integration API, settings.tunnelNamespace for an operator of Pangolin, or settings.piholeUrl for Pi-hole alone" }}
{{- end }}
{{- if and (not $pangolin.url) (or (has "pangolin-api" $targets) .Values.pangolinApi.enabled) }}
{{- fail "with settings, the target pangolin-api and pangolinApi.enabled need pangolin.url, the URL of Pangolin's dashboard" }}
{{- end }}
{{- if eq .Release.Namespace "default" }}
{{- fail "the namespace default is open to too many people for pic's secrets and its state: add --namespace pic" }}
{{- end }}
{{- if not (has .Values.mode (list "watch" "cronjob")) }}
{{- fail "pangolin.url and settings need the mode watch or cronjob, since the pod creates the stack" }}
{{- end }}
{{- if .Values.stackFile }}
{{- fail "with pangolin.url or settings the pod writes the stack file: move the settings of stackFile, with its stackId, to the value settings" }}
{{- end }}
{{- end }}
{{- if $pangolin.url }}
{{- if not $pangolin.org }}
{{- fail "pangolin.url also needs pangolin.org, the id of the organisation" }}
{{- end }}
{{- if not (has "pangolin-api" $targets) }}
{{- fail "with pangolin.url, settings.targets must contain pangolin-api" }}
{{- end }}
{{- if hasKey $settings "defaultTunnel" }}
{{- fail "with pangolin.url, set site.name in place of settings.defaultTunnel" }}
{{- end }}
{{- range include "pic.ownSites" . | fromJsonArray }}
{{- if not (regexMatch "^[a-z0-9]([a-z0-9-]{0,40}[a-z0-9])?$" .) }}
{{- fail (printf "pic cannot create a site called %q: give site.name up to 40 small letters, digits and hyphens, or set site.create to false" .) }}
{{- end }}
{{- end }}
{{- end }}
{{- $volume := .Values.state.volume.enabled }}
{{- if and $volume (gt (int .Values.watch.replicas) 1) }}
{{- fail "only one watcher can use a volume: set watch.replicas to 1, or use state.url" }}
{{- end }}
{{- if and $volume .Values.state.url }}
{{- fail "the state has one place: set state.url or state.volume.enabled" }}
{{- end }}
{{- if and (or $volume .Values.stackFile) (has .Values.mode (list "operator" "pipeline")) }}
{{- fail "state.volume and stackFile need the mode watch or cronjob" }}
{{- end }}
{{- $alerts := and .Values.monitoring.enabled (ne .Values.mode "operator") }}
{{- if and (or $alerts .Values.monitoring.dashboard) (ne .Values.mode "watch") }}
{{- fail "only the watcher has metrics: monitoring.enabled needs the mode watch or operator, and monitoring.dashboard the mode watch" }}
{{- end }}
{{- if and (eq .Values.mode "operator") (eq (toString .Values.pod.user) "auto") }}
{{- fail "the operator always sets a user: give pod.user a number" }}
{{- end }}
{{- if regexMatch "://[^/@]*:[^/@]*@|[?&]password=" (print .Values.state.url " " .Values.operator.repository) }}
{{- fail "state.url or operator.repository contains a password: move it to a Secret, and name that in state.credentialsSecret or operator.gitAuth" }}
{{- end }}
{{- if and .Values.stacks (ne .Values.mode "operator") }}
{{- fail "a list of stacks needs the mode operator: in another mode, install one release for each stack, and set stack" }}
{{- end }}
{{- $named := dict }}
{{- range $stack := .Values.stacks }}
{{- $name := include "pic.stackObject" (list $ $stack) }}
{{- with get $named $name }}
{{- fail (printf "the stacks %s and %s would both be the Stack object %s: rename one. The name has at most 42 characters, with that of the release" . $stack $name) }}
{{- end }}
{{- $_ := set $named $name $stack }}
{{- end }}
{{- if eq (toString .Values.enabled) "false" }}
{{- fail "enabled: false works only in a chart that depends on this one, with a condition such as pic.enabled" }}
{{- end }}
{{- /* NOTES.txt prints the warnings. */}}
{{- $_ := include "pic.unused" . }}
