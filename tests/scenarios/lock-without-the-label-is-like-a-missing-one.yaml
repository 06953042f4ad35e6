what: A Secret without the label gets the notice of one that does not exist, and costs only its host.
area: annotations
settings: {targets: [pangolin-api], readSecrets: true}
schema: api
secrets:
- {name: door, namespace: shop, label: '', password: open sesame}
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
      pangolin.ingress.k8s.io/password-secret-ref: none
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: c
    namespace: shop
    uid: uid-c
    annotations: {}
  spec:
    ingressClassName: pangolin
    rules:
    - host: c.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
plan:
  version: 1
  resources:
  - host: c.example.net
    namespace: shop
    name: pic-shop-c-c0ea45a6
    owners:
    - namespace: shop
      name: c
    held: false
    labels:
      pic.ingress.k8s.io/name: c
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-c
    spec:
      enabled: true
      name: c.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: c
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: SecretUnusable
    object:
      kind: Ingress
      namespace: shop
      name: a
    host: a.example.net
    mentions: [pangolin.ingress.k8s.io/password-secret-ref, --namespace]
  - level: Warning
    reason: SecretUnusable
    object:
      kind: Ingress
      namespace: shop
      name: b
    host: b.example.net
    mentions: [pangolin.ingress.k8s.io/password-secret-ref, --namespace]
