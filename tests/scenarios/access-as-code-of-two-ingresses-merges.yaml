what: Of two Ingresses that share a host and differ in who passes, only those pass whom both let pass.
area: merging
settings: {targets: [pangolin-api]}
schema: api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: one
    namespace: shop
    uid: uid-one
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/sso-roles: "Ops, Developers"
      pangolin.ingress.k8s.io/rules: |
        - allow cidr 10.0.0.0/8
        - deny country AQ
      pangolin.ingress.k8s.io/host-header: one.example.net
      pangolin.ingress.k8s.io/whitelist-emails: a@example.net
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
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: two
    namespace: shop
    uid: uid-two
    creationTimestamp: "2026-01-02T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/sso-roles: "Developers, Sales"
      pangolin.ingress.k8s.io/rules: |
        - deny country BV
        - allow cidr 10.0.0.0/8
      pangolin.ingress.k8s.io/host-header: two.example.net
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /two
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-one-70179224
    owners:
    - namespace: shop
      name: one
    - namespace: shop
      name: two
    held: false
    labels:
      pic.ingress.k8s.io/name: one
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-one
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: a
        sso: true
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/two(/|$)
        pathMatchType: regex
        priority: 110
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
      access:
        roles:
        - Developers
        rules:
        - deny country AQ
        - deny country BV
        - allow cidr 10.0.0.0/8
        hostHeader: one.example.net
  records: []
  notices:
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: one
    host: a.example.net
    mentions: [host-header]
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: one
    host: a.example.net
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: one
    host: a.example.net
    mentions: [sso-roles]
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: one
    host: a.example.net
    mentions: [whitelist-emails]
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: two
    host: a.example.net
    mentions: [host-header]
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: two
    host: a.example.net
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: two
    host: a.example.net
    mentions: [sso-roles]
  - level: Warning
    reason: AnnotationConflict
    object:
      kind: Ingress
      namespace: shop
      name: two
    host: a.example.net
    mentions: [whitelist-emails]
