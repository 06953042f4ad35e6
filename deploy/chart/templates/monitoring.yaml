{{- if and .Values.monitoring.enabled (eq .Values.mode "watch") }}
{{- $labels := merge (include "pic.labels" . | fromYaml) .Values.monitoring.labels | toJson }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "pic.named" (list $ "watch") | nindent 2 }}
  labels: {{ $labels }}
spec:
  selector:
    matchLabels: {{ include "pic.labels" . }}
  endpoints:
    - {port: http, path: /metrics, interval: 30s, scrapeTimeout: 10s}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "pic.named" (list $ "watch") | nindent 2 }}
  labels: {{ $labels }}
spec: {{- (.Files.Get "files/rules.yaml" | fromYaml).spec | toYaml | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "pic.named" (list $ "dashboard") | nindent 2 }}
  labels: {grafana_dashboard: "1"}
data:
  pic.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
