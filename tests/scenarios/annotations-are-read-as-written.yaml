what: An annotation that YAML reads as a number, a date or a boolean counts as written, and is a warning.
area: annotations
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations:
      pangolin.ingress.k8s.io/subdomain: 010
      pangolin.ingress.k8s.io/sso: true
      example.com/since: 2024-01-01
      example.com/note: text
      example.com/empty: 
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: 010.example.net
    namespace: shop
    name: pic-shop-web-bda30c4d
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
      name: 010.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: '010'
        sso: true
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: AnnotationNotText
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: [pangolin.ingress.k8s.io/subdomain, pangolin.ingress.k8s.io/sso, example.com/since]
