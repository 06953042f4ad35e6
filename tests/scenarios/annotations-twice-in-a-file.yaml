what: Of a key that occurs twice the last one counts. If it decides who may open a host, that is a warning.
area: annotations
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations:
      pangolin.ingress.k8s.io/sso: "true"
      pangolin.ingress.k8s.io/sso: "false"
      pangolin.ingress.k8s.io/subdomain: x
      pangolin.ingress.k8s.io/subdomain: y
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
    name: map
    namespace: shop
    uid: uid-map
    annotations:
      pangolin.ingress.k8s.io/sso: "true"
    annotations:
      example.com/a: b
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
    name: pic-shop-map-824413cb
    owners:
    - namespace: shop
      name: map
    held: false
    labels:
      pic.ingress.k8s.io/name: map
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-map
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
  - host: y.example.net
    namespace: shop
    name: pic-shop-web-8ea133db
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
      name: y.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: y
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: DuplicateKey
    object: {kind: Ingress, namespace: shop, name: map}
    host: null
    hosts: [b.example.net]
  - level: Warning
    reason: AnnotationNotText
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: [pangolin.ingress.k8s.io/subdomain]
  - level: Warning
    reason: DuplicateKey
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: [pangolin.ingress.k8s.io/sso]
