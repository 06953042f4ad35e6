what: A private host needs no role or user, has no paths, rules or locks, and goes without a health check.
area: annotations
settings: {targets: [pangolin-api]}
schema: api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: a
    namespace: shop
    uid: uid-a
    annotations:
      pangolin.ingress.k8s.io/visibility: private
      pangolin.ingress.k8s.io/sso-roles: Ops
      pangolin.ingress.k8s.io/health-check-path: /up
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: b
    namespace: shop
    uid: uid-b
    annotations:
      pangolin.ingress.k8s.io/visibility: private
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: c
    namespace: shop
    uid: uid-c
    annotations:
      pangolin.ingress.k8s.io/visibility: private
      pangolin.ingress.k8s.io/sso-roles: Ops
  spec:
    ingressClassName: pangolin
    rules:
    - host: c.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
        - {path: /api, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: d
    namespace: shop
    uid: uid-d
    annotations:
      pangolin.ingress.k8s.io/visibility: private
      pangolin.ingress.k8s.io/sso-roles: Ops
      pangolin.ingress.k8s.io/whitelist-emails: a@example.net
  spec:
    ingressClassName: pangolin
    rules:
    - host: d.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-a-ccbfa294
    owners:
    - namespace: shop
      name: a
    held: false
    labels:
      pic.ingress.k8s.io/name: a
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-a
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
      access:
        roles:
        - Ops
        private: true
  - host: b.example.net
    namespace: shop
    name: pic-shop-b-770d25e5
    owners:
    - namespace: shop
      name: b
    held: false
    labels:
      pic.ingress.k8s.io/name: b
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-b
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: b
        sso: true
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
      access:
        private: true
  records: []
  notices:
  - level: Warning
    reason: TargetCannot
    object:
      kind: Ingress
      namespace: shop
      name: a
    host: a.example.net
    mentions: [health-check-path]
  - level: Warning
    reason: ProtectionUnsupported
    object:
      kind: Ingress
      namespace: shop
      name: c
    host: c.example.net
  - level: Warning
    reason: ProtectionUnsupported
    object:
      kind: Ingress
      namespace: shop
      name: d
    host: d.example.net
    mentions: [whitelist-emails]
