what: An Ingress of extensions/v1beta1 is converted, with its Services, ports and default backend.
area: files
manifests: |
  apiVersion: extensions/v1beta1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {kubernetes.io/ingress.class: pangolin}
  spec:
    backend: {serviceName: rest, servicePort: 81}
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /api
          backend: {serviceName: api, servicePort: http}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: api, namespace: shop}
  spec: {ports: [{name: http, port: 8080}]}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: rest, namespace: shop}
  spec: {ports: [{port: 81}]}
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
      - ip: api.shop.svc.cluster.local
        port: 8080
        method: http
        path: ^/api(/|$)
        pathMatchType: regex
        priority: 110
      - {ip: rest.shop.svc.cluster.local, port: 81, method: http}
  records: []
  notices:
  - level: Warning
    reason: PathsMayMix
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: ['pic:pathRouting']
