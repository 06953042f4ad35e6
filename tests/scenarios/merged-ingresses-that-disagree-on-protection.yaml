what: If merged Ingresses disagree on sso or block-access, true wins and each of them gets a warning.
area: merging
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: old
    namespace: shop
    uid: uid-old
    creationTimestamp: '2025-01-01T00:00:00Z'
    annotations: {pangolin.ingress.k8s.io/sso: 'false'}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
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
      pangolin.ingress.k8s.io/sso: 'true'
      pangolin.ingress.k8s.io/block-access: 'true'
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /b
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-old-183e749c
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
        path: ^/a(/|$)
        pathMatchType: regex
        priority: 106
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/b(/|$)
        pathMatchType: regex
        priority: 106
  records: []
  notices:
  - level: Warning
    reason: AnnotationConflict
    object: {kind: Ingress, namespace: shop, name: old}
    host: a.example.net
    mentions: [block-access]
  - level: Warning
    reason: AnnotationConflict
    object: {kind: Ingress, namespace: shop, name: old}
    host: a.example.net
  - level: Normal
    reason: BlockAccess
    object: {kind: Ingress, namespace: shop, name: young}
    host: null
    hosts: [a.example.net]
    mentions: [block-access]
  - level: Warning
    reason: AnnotationConflict
    object: {kind: Ingress, namespace: shop, name: young}
    host: a.example.net
    mentions: [block-access]
  - level: Warning
    reason: AnnotationConflict
    object: {kind: Ingress, namespace: shop, name: young}
    host: a.example.net
