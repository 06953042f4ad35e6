what: Without pic:readSecrets, a host with a lock is not exposed.
area: annotations
settings: {targets: [pangolin-api]}
schema: api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: a
    namespace: shop
    uid: uid-a
    annotations:
      pangolin.ingress.k8s.io/password-secret-ref: door
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: SecretUnusable
    object:
      kind: Ingress
      namespace: shop
      name: a
    host: a.example.net
    mentions: [pangolin.ingress.k8s.io/password-secret-ref, 'pic:readSecrets']
