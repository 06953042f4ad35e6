what: The class pangolin- has no suffix and selects nothing.
area: selection
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin-
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: ObjectIgnored
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    mentions: [pangolin-]
