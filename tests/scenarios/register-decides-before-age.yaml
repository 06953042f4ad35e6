what: A host that the register remembers goes back to its namespace, although the Ingress of another is older.
area: register
stack: prod
settings:
  registerNamespace: pic
  stackId: 0a0a0a0a
now: '2025-01-01T12:00:00Z'
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-shop, creationTimestamp: '2025-01-01T00:00:00Z'}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: zoo, uid: uid-zoo, creationTimestamp: '2024-01-01T00:00:00Z'}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: v1
  kind: ConfigMap
  metadata:
    name: pic-prod-6
    namespace: pic
    labels: {pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/bucket: '6'}
  data:
    _bucket: '{"stack":"0a0a0a0a","serial":1}'
    a.example.net: '{"namespace":"shop","source":"Ingress/web","tunnel":"shop/default","since":"2024-01-01T00:00:00Z","serial":2,"gone":"2025-01-01T00:00:00Z","goneBy":"kubernetes"}'
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {namespace: shop, name: web}
    held: false
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/stack-id: 0a0a0a0a
      pic.ingress.k8s.io/uid: uid-shop
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: a
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: zoo, name: web}
    host: a.example.net
    mentions: [--acknowledge, 7848b36f7027d6cc]
