{{- include "pic.derive" . }}
{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ quote .Release.Name }}
  namespace: {{ quote .Release.Namespace }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pic
  policyTypes: [Ingress, Egress]
  ingress: []
  egress:
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
        # The DNS pods of OpenShift listen here.
        - {protocol: UDP, port: 5353}
        - {protocol: TCP, port: 5353}
    - ports:
        - {protocol: TCP, port: 443}
        # A policy sees the port of the API server itself, not that of its Service.
        - {protocol: TCP, port: 6443}
        - {protocol: TCP, port: 8443}
        - {protocol: TCP, port: 16443}
{{- $postgres := or .Values.state.postgres (hasPrefix "postgres" .Values.state.url) }}
{{- $pangolin := list 443 3003 }}
{{- if include "pic.endpoint" . }}
{{- $pangolin = uniq (list (include "pic.port" .Values.pangolin.url) (include "pic.port" (include "pic.apiUrl" .))) }}
{{- end }}
{{- $pihole := list 80 443 }}
{{- with (.Values.settings).piholeUrl }}
{{- $pihole = list (include "pic.port" .) }}
{{- end }}
{{- /* A Traefik in the cluster receives port 80 at the port 8000 of its pod. */}}
{{- if has "80" (toStrings $pihole) }}
{{- $pihole = append $pihole 8000 }}
{{- end }}
{{- range $name, $ports := dict
  "pihole" (ternary $pihole list (ne (include "pic.uses" (list . "pihole")) ""))
  "pangolin-api" (ternary $pangolin list (ne (include "pic.keySecret" .) ""))
  "postgres" (ternary (list 5432) list $postgres)
  "extra" .Values.networkPolicy.extraPorts }}
{{- if $ports }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "pic.named" (list $ $name) | nindent 2 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: pic}
  policyTypes: [Egress]
  egress:
    - ports:
        {{- range $ports }}
        - {protocol: TCP, port: {{ . }}}
        {{- end }}
{{- end }}
{{- end }}
{{- if eq .Values.mode "operator" }}
---
# The operator may run in any namespace. It calls the agent in the pod, which checks its token.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "pic.named" (list $ "workspace") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: up}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector: {}
      ports:
        - {protocol: TCP, port: 50051}
{{- end }}
{{- if eq .Values.mode "watch" }}
---
# Opens the port for health and metrics to any pod, since Prometheus may run in any namespace.
# The exposure page is not on this port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "pic.named" (list $ "watch") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: watch}
  policyTypes: [Ingress]
  ingress:
    - from:
        {{- range .Values.networkPolicy.metricsNamespaces }}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: {{ quote . }}}
        {{- else }}
        - namespaceSelector: {}
        {{- end }}
      ports:
        - {protocol: TCP, port: 8080}
{{- end }}
{{- end }}
