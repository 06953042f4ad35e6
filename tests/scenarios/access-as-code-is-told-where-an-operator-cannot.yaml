what: What an operator cannot do is refused if it protects, and else told.
area: annotations
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: guarded
    namespace: shop
    uid: uid-guarded
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/sso-roles: Developers
      pangolin.ingress.k8s.io/whitelist-emails: "*@example.net"
      pangolin.ingress.k8s.io/rules: "- deny country AQ"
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
    name: plain
    namespace: shop
    uid: uid-plain
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/host-header: inner.example.net
      pangolin.ingress.k8s.io/sticky-session: "true"
      pangolin.ingress.k8s.io/health-check-path: /up
      pangolin.ingress.k8s.io/rewrite-path: /app
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: b.example.net
    namespace: shop
    name: pic-shop-plain-47bb25fe
    owners:
    - namespace: shop
      name: plain
    held: false
    labels:
      pic.ingress.k8s.io/name: plain
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-plain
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
  records: []
  notices:
  - level: Warning
    reason: ProtectionUnsupported
    object:
      kind: Ingress
      namespace: shop
      name: guarded
    host: a.example.net
    mentions: [sso-roles, whitelist-emails]
  - level: Warning
    reason: TargetCannot
    object:
      kind: Ingress
      namespace: shop
      name: plain
    host: b.example.net
    mentions: [host-header, sticky-session, health-check-path, rewrite-path]
