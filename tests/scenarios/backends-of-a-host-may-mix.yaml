what: A host with two backends is declared, and its oldest Ingress gets a warning. One backend on two
  paths gets none.
area: paths
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    creationTimestamp: '2025-01-01T00:00:00Z'
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /one
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: b.example.net
      http:
        paths:
        - path: /one
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /two
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: api, namespace: shop, uid: uid-api}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /two
          pathType: Prefix
          backend: {service: {name: api, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {namespace: shop, name: web}
    - {namespace: shop, name: api}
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
        path: ^/one(/|$)
        pathMatchType: regex
        priority: 110
      - ip: api.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/two(/|$)
        pathMatchType: regex
        priority: 110
  - host: b.example.net
    namespace: shop
    name: pic-shop-web-9ae7c585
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
      name: b.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: b
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/one(/|$)
        pathMatchType: regex
        priority: 110
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/two(/|$)
        pathMatchType: regex
        priority: 110
  records: []
  notices:
  - level: Warning
    reason: PathsMayMix
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: ['pic:pathRouting']
