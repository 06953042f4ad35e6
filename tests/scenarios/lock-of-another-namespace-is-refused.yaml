what: Only a Secret of its own namespace serves an Ingress. What is no name is not shown.
area: annotations
settings: {targets: [pangolin-api], readSecrets: true}
schema: api
secrets:
- {name: door, namespace: bank, password: open sesame}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: a
    namespace: shop
    uid: uid-a
    annotations:
      pangolin.ingress.k8s.io/password-secret-ref: bank/door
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
      pangolin.ingress.k8s.io/password-secret-ref: Open/Sesame!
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
    reason: InvalidAnnotation
    object:
      kind: Ingress
      namespace: shop
      name: a
    host: null
    hosts:
    - a.example.net
    mentions: [pangolin.ingress.k8s.io/password-secret-ref, bank/door]
  - level: Warning
    reason: InvalidAnnotation
    object:
      kind: Ingress
      namespace: shop
      name: b
    host: null
    hosts:
    - b.example.net
    mentions: [pangolin.ingress.k8s.io/password-secret-ref]
