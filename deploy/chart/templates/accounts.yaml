{{- include "pic.derive" . }}
{{- $accounts := append .Values.rbac.extraAccounts (include "pic.account" .) | uniq | sortAlpha }}
{{- $namespaces := dict "apps" .Values.rbac.appNamespaces "tunnels" .Values.rbac.tunnelNamespaces }}
{{- range $account := $accounts }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "pic.named" (list $ $account) | nindent 2 }}
{{- /* Only the account of the mode: an identity that writes the state is not for previews. */}}
{{- if and (eq $account (include "pic.account" $)) ($.Values.serviceAccount).annotations }}
  annotations: {{ toJson $.Values.serviceAccount.annotations }}
{{- end }}
{{- range $scope, $rules := include "pic.rules" $account | fromYaml }}
{{- $needed := list }}
{{- range $rules }}
{{- $ofOperator := has (first .apiGroups) (list "tunnel.pangolin.io" "apiextensions.k8s.io") }}
{{- if not (and $ofOperator (include "pic.piholeAlone" $)) }}
{{- $needed = append $needed . }}
{{- end }}
{{- end }}
{{- if $needed }}
{{- include "pic.role" (dict
  "release" $.Release "name" (printf "%s-%s" $account $scope) "rules" $needed "accounts" (list $account)
  "local" (has $scope (list "register" "lease")) "namespaces" (get $namespaces $scope)) }}
{{- end }}
{{- end }}
{{- end }}

{{- range $name, $rules := include "pic.optionalRules" . | fromYaml }}
{{- /* A role that writes to Ingresses or reads Secrets is only for their namespaces, and never for previews. */}}
{{- $narrow := or (has "patch" (first $rules).verbs) (has "secrets" (first $rules).resources) }}
{{- with ternary (without $accounts "preview") $accounts $narrow }}
{{- include "pic.role" (dict
  "release" $.Release "name" $name "rules" $rules "accounts" .
  "local" false "namespaces" (ternary $namespaces.apps list $narrow)) }}
{{- end }}
{{- end }}
