what: A malformed object is reported, and does not affect other objects.
area: malformed
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: broken, namespace: shop, uid: uid-broken}
  spec: 3
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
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
  kind: Service
  metadata: {name: odd, namespace: shop}
  spec: {ports: [{port: http}]}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80}]}
  ---
  apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata: {name: k, annotations: []}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: fuzzy, namespace: shop, uid: uid-fuzzy}
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Fuzzy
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
  records: []
  notices:
  - level: Warning
    reason: InvalidObject
    object: {kind: Ingress, namespace: shop, name: broken}
    host: null
  - level: Warning
    reason: InvalidObject
    object: {kind: Ingress, namespace: shop, name: fuzzy}
    host: null
  - level: Warning
    reason: InvalidObject
    object: {kind: IngressClass, namespace: '', name: k}
    host: null
  - level: Warning
    reason: InvalidObject
    object: {kind: Service, namespace: shop, name: odd}
    host: null
