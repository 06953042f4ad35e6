what: With pic:foreignProtection hold, a new host that only another controller protects is not exposed.
area: annotations
settings: {foreignProtection: hold}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations:
      nginx.ingress.kubernetes.io/auth-tls-secret: ca
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: open
    namespace: shop
    uid: uid-open
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: b.example.net
    namespace: shop
    name: pic-shop-open-a95a0999
    owners:
    - namespace: shop
      name: open
    held: false
    labels:
      pic.ingress.k8s.io/name: open
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-open
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: b
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [nginx.ingress.kubernetes.io/auth-tls-secret]
