what: Ingresses of one host that share no login method expose nothing.
area: annotations
settings: {targets: [pangolin-api], readSecrets: true}
schema: api
secrets:
- {name: door, namespace: shop, password: open sesame}
- {name: gate, namespace: shop, password: open sesame}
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
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: b
    namespace: shop
    uid: uid-b
    annotations:
      pangolin.ingress.k8s.io/password-secret-ref: gate
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - {path: /b, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: a
    host: a.example.net
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: b
    host: a.example.net
