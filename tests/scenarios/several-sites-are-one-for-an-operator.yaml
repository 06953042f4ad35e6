what: An operator takes the first of several tunnels. Ports belong on a Service.
area: annotations
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: a
    namespace: shop
    uid: uid-a
    annotations:
      pangolin.ingress.k8s.io/tunnel-name: west, east
      pangolin.ingress.k8s.io/tcp-ports: "5432"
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
        name: west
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
    reason: TargetCannot
    object:
      kind: Ingress
      namespace: shop
      name: a
    host: null
    hosts:
    - a.example.net
  - level: Warning
    reason: UnknownAnnotation
    object:
      kind: Ingress
      namespace: shop
      name: a
    host: null
    hosts:
    - a.example.net
    mentions: [pangolin.ingress.k8s.io/tcp-ports]
