what: The oldest of merged Ingresses decides the tunnel and the domain. Each path keeps its own scheme.
area: merging
settings: {pathRouting: trusted}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: old
    namespace: shop
    uid: uid-old
    creationTimestamp: '2025-01-01T00:00:00Z'
    annotations: {pangolin.ingress.k8s.io/tunnel-name: one}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.b.example.net
      http:
        paths:
        - path: /a
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: young
    namespace: shop
    uid: uid-young
    annotations:
      pangolin.ingress.k8s.io/tunnel-name: two
      pangolin.ingress.k8s.io/domain-name: b.example.net
      pangolin.ingress.k8s.io/backend-scheme: https
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.b.example.net
      http:
        paths:
        - path: /b
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.b.example.net
    namespace: shop
    name: pic-shop-old-73c274f9
    owners:
    - {namespace: shop, name: old}
    - {namespace: shop, name: young}
    held: false
    labels:
      pic.ingress.k8s.io/name: old
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-old
    spec:
      enabled: true
      name: a.b.example.net
      protocol: http
      tunnelRef: {name: one}
      httpConfig:
        domainName: example.net
        subdomain: a.b
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/a(/|$)
        pathMatchType: regex
        priority: 106
      - ip: web.shop.svc.cluster.local
        port: 80
        method: https
        path: ^/b(/|$)
        pathMatchType: regex
        priority: 106
  records: []
  notices:
  - level: Warning
    reason: AnnotationConflict
    object: {kind: Ingress, namespace: shop, name: old}
    host: a.b.example.net
  - level: Warning
    reason: AnnotationConflict
    object: {kind: Ingress, namespace: shop, name: old}
    host: a.b.example.net
  - level: Warning
    reason: AnnotationConflict
    object: {kind: Ingress, namespace: shop, name: young}
    host: a.b.example.net
  - level: Warning
    reason: AnnotationConflict
    object: {kind: Ingress, namespace: shop, name: young}
    host: a.b.example.net
