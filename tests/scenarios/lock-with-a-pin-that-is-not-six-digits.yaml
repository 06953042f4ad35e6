what: A PIN is six digits.
area: annotations
settings: {targets: [pangolin-api], readSecrets: true}
schema: api
secrets:
- {name: door, namespace: shop, pincode: '12345'}
- {name: gate, namespace: shop, pincode: 12345a}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: a
    namespace: shop
    uid: uid-a
    annotations:
      pangolin.ingress.k8s.io/pincode-secret-ref: door
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: b
    namespace: shop
    uid: uid-b
    annotations:
      pangolin.ingress.k8s.io/pincode-secret-ref: gate
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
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
    mentions: [pangolin.ingress.k8s.io/pincode-secret-ref]
  - level: Warning
    reason: SecretUnusable
    object:
      kind: Ingress
      namespace: shop
      name: b
    host: b.example.net
    mentions: [pangolin.ingress.k8s.io/pincode-secret-ref]
