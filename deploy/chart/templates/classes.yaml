{{- include "pic.derive" . }}
{{- range .Values.ingressClasses }}
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: {{ quote . }}
spec:
  controller: pangolin.ingress.k8s.io/pic
{{- end }}
