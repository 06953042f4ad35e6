{{- include "pic.derive" . }}
{{- if include "pic.writesStack" . }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "pic.named" (list $ "setup") | nindent 2 }}
data:
  setup.json: | {{- include "pic.setup" . | nindent 4 }}
  {{- with (.Values.pangolin).ca }}
  ca.crt: {{ quote . }}
  {{- end }}
{{- $rules := list (dict "apiGroups" (list "") "resources" (list "events") "verbs" (list "create")) }}
{{- $secrets := list }}
{{- range include "pic.ownSites" . | fromJsonArray }}
{{- $secrets = append $secrets (printf "newt-%s" .) }}
{{- end }}
{{- with $secrets }}
{{- /* RBAC cannot limit a create to names. */}}
{{- $rule := dict "apiGroups" (list "") "resources" (list "secrets") }}
{{- $rules = append $rules (merge (dict "verbs" (list "create")) $rule) }}
{{- $rules = append $rules (merge (dict "verbs" (list "get" "patch") "resourceNames" .) $rule) }}
{{- end }}
{{- include "pic.role" (dict
  "release" .Release "name" "setup" "rules" $rules "accounts" (list (include "pic.account" .)) "local" true) }}
{{- end }}
