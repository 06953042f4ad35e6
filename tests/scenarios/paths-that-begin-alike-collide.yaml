what: Long paths that begin alike get a warning, because Pangolin serves only one of them.
area: paths
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/one
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/two
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/x
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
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
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web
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
        path: ^/kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/one(/|$)
        pathMatchType: regex
        priority: 204
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/two(/|$)
        pathMatchType: regex
        priority: 204
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/x(/|$)
        pathMatchType: regex
        priority: 184
  records: []
  notices:
  - level: Warning
    reason: PathKeyCollision
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/one, /kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/two]
  - level: Warning
    reason: PathKeyCollision
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/two, /kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk/one]
