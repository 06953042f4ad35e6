what: An unreadable or null sso or block-access protects the host.
area: annotations
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations:
      pangolin.ingress.k8s.io/sso: members
      pangolin.ingress.k8s.io/block-access: null
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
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
        sso: true
        blockAccess: true
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: [pangolin.ingress.k8s.io/block-access]
  - level: Warning
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: [pangolin.ingress.k8s.io/sso]
  - level: Warning
    reason: ProtectionMissing
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [pangolin.ingress.k8s.io/block-access]
