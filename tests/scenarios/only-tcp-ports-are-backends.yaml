what: Of several ports with one number or name the TCP one counts, and a port without one leads nowhere.
area: backends
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 443}}}
    - host: b.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 53}}}
    - host: c.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 99}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec:
    ports:
    - {name: h3, port: 443, protocol: UDP}
    - {name: web, port: 443, protocol: TCP, appProtocol: https}
    - {name: dns, port: 53, protocol: UDP}
    - {name: sctp, port: 53, protocol: SCTP}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - namespace: shop
      name: web
    held: false
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web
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
        port: 443
        method: https
  records: []
  notices:
  - level: Warning
    reason: BackendInvalid
    object: {kind: Ingress, namespace: shop, name: web}
    host: b.example.net
    mentions: [53]
  - level: Warning
    reason: BackendInvalid
    object: {kind: Ingress, namespace: shop, name: web}
    host: c.example.net
    mentions: [99, h3, 443]
