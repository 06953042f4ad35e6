what: A numeric port that the Service does not have is refused.
area: backends
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 81}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{name: http, port: 80}]}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: BackendInvalid
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [81, 80]
