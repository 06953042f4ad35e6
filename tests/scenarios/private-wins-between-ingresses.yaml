what: A host is private if one of its Ingresses says so.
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
      pangolin.ingress.k8s.io/visibility: public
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
      pangolin.ingress.k8s.io/visibility: private
      pangolin.ingress.k8s.io/sso-roles: Ops
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-a-ccbfa294
    owners:
    - namespace: shop
      name: a
    - namespace: shop
      name: b
    held: false
    labels:
      pic.ingress.k8s.io/name: a
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-a
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: a
        sso: true
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
      access:
        roles:
        - Ops
        private: true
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
  - level: Warning
    reason: DuplicatePath
    object:
      kind: Ingress
      namespace: shop
      name: b
    host: a.example.net
