{{/* The rules of an account, by scope. docs/permissions.md gives the purpose of each verb. */}}
{{- define "pic.rules" -}}
{{- $read := ternary "[list, watch]" "[list]" (eq . "watch") -}}
apps:
  - {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: {{ $read }}}
  - {apiGroups: [""], resources: [services], verbs: {{ $read }}}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list]}
  - {apiGroups: [traefik.io, traefik.containo.us], resources: [middlewares], verbs: [list]}
  - {apiGroups: [""], resources: [namespaces], verbs: [get]}
  {{- if ne . "preview" }}
  - apiGroups: [tunnel.pangolin.io]
    resources: [pangolinresources]
    verbs: [get, {{ if eq . "up" }}watch, {{ end }}create, patch, delete]
  - {apiGroups: [""], resources: [events], verbs: [create]}
  {{- end }}
tunnels:
  - apiGroups: [tunnel.pangolin.io]
    resources: [pangolintunnels, pangolinorganizations]
    verbs: {{ $read }}
cluster:
  - {apiGroups: [""], resources: [namespaces], resourceNames: [kube-system], verbs: [get]}
  - {apiGroups: [""], resources: [namespaces], verbs: [list]}
  - {apiGroups: [networking.k8s.io], resources: [ingressclasses], verbs: [list]}
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    resourceNames: [pangolinresources.tunnel.pangolin.io]
    verbs: [get]
  - {apiGroups: [tunnel.pangolin.io], resources: [pangolinresources], verbs: {{ $read }}}
register:
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list{{ if ne . "preview" }}, get, create, patch, delete{{ end }}]
{{- if eq . "watch" }}
lease:
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update]}
{{- end }}
{{- end }}

{{/* What ingress controllers and Gateways serve, and what they put in front of it. */}}
{{- define "pic.proxyRules" }}
  - apiGroups: [gateway.envoyproxy.io]
    resources: [clienttrafficpolicies, envoyextensionpolicies, envoypatchpolicies, securitypolicies]
    verbs: [list]
  - apiGroups: [security.istio.io]
    resources: [authorizationpolicies]
    verbs: [list]
  - apiGroups: [traefik.io, traefik.containo.us]
    resources: [ingressroutes, middlewares, traefikservices]
    verbs: [list]
{{- end }}

{{/* The rules that settings add, by role. */}}
{{- define "pic.optionalRules" -}}
{{- if .Values.rbac.defaultClass }}
default-class:
  - {apiGroups: [networking.k8s.io], resources: [ingressclasses], verbs: [list, watch]}
{{- end }}
{{- if .Values.rbac.gatewayApi }}
gateway-api:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gateways, httproutes, listenersets, referencegrants]
    verbs: [list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [backendtlspolicies, gatewayclasses]
    verbs: [list]
  {{- include "pic.proxyRules" . }}
{{- end }}
{{- if .Values.rbac.traefik }}
traefik:
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses, gateways, httproutes, listenersets]
    verbs: [list]
  {{- include "pic.proxyRules" . }}
{{- end }}
{{- if .Values.rbac.ingressStatus }}
ingress-status:
  - {apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [patch]}
{{- end }}
{{- if .Values.rbac.readSecrets }}
read-secrets:
  - {apiGroups: [""], resources: [secrets], verbs: [get]}
{{- end }}
{{- if include "pic.uses" (list . "pihole") }}
pihole:
  - {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [patch]}
{{- end }}
{{- end }}

{{/*
A role with .rules, bound to .accounts. A .local role is a Role in the namespace of the .release.
Any other is a ClusterRole, bound in .namespaces or else in the whole cluster.
*/}}
{{- define "pic.role" }}
{{- $kind := ternary "Role" "ClusterRole" .local }}
{{- $name := printf "%s-%s" .release.Name .name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $name }}
  {{- if .local }}
  namespace: {{ quote .release.Namespace }}
  {{- end }}
rules: {{- toYaml .rules | nindent 2 }}
{{- range ternary (list .release.Namespace) (.namespaces | default (list "")) .local }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if not . }}Cluster{{ end }}RoleBinding
metadata:
  name: {{ $name }}
  {{- with . }}
  namespace: {{ quote . }}
  {{- end }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }}}
subjects:
  {{- range $.accounts }}
  - {kind: ServiceAccount, name: {{ $.release.Name }}-{{ . }}, namespace: {{ quote $.release.Namespace }}}
  {{- end }}
{{- end }}
{{- end }}
