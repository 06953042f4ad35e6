what: A plan from files reads no Secret, and shows the host with its lock.
area: annotations
settings: {targets: [pangolin-api], readSecrets: true}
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
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-a-ccbfa294
    owners:
    - namespace: shop
      name: a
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
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
      access:
        passwordSecret: shop/door
  records: []
  notices:
  - level: Normal
    reason: SecretUnread
    object: {kind: Ingress, namespace: shop, name: a}
    host: a.example.net
