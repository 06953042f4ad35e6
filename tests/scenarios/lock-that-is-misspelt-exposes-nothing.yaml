what: A misspelt lock holds its whole host, and an unreadable sso is no second way in.
area: annotations
settings: {targets: [pangolin-api], readSecrets: true}
schema: api
secrets:
- {name: door, namespace: shop, password: open sesame}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: a
    namespace: shop
    uid: uid-a
    annotations:
      pangolin.ingress.k8s.io/password-secret: door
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
    annotations: {}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - {path: /b, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: c
    namespace: shop
    uid: uid-c
    annotations:
      pangolin.ingress.k8s.io/password-secret-ref: door
      pangolin.ingress.k8s.io/sso: flase
  spec:
    ingressClassName: pangolin
    rules:
    - host: c.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: UnknownAnnotation
    object:
      kind: Ingress
      namespace: shop
      name: a
    host: null
    hosts:
    - a.example.net
    mentions: [pangolin.ingress.k8s.io/password-secret]
  - level: Warning
    reason: UnknownAnnotation
    object:
      kind: Ingress
      namespace: shop
      name: b
    host: a.example.net
  - level: Warning
    reason: InvalidAnnotation
    object:
      kind: Ingress
      namespace: shop
      name: c
    host: null
    hosts:
    - c.example.net
    mentions: [pangolin.ingress.k8s.io/sso]
