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
    message: 'pangolin.ingress.k8s.io/password-secret-ref is ''bank/door'', but must be a Secret of namespace shop,
      so copy it there: live hosts stay unchanged, new hosts are not exposed'
  - level: Warning
    reason: InvalidAnnotation
    object:
      kind: Ingress
      namespace: shop
      name: b
    host: null
    hosts:
    - b.example.net
    message: 'pangolin.ingress.k8s.io/password-secret-ref is another text, but must be the name of a Secret: live
      hosts stay unchanged, new hosts are not exposed'
