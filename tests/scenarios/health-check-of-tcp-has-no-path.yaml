what: A TCP check has neither path nor status, and a new host gets no invalid check.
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
      pangolin.ingress.k8s.io/health-check-mode: tcp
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
      pangolin.ingress.k8s.io/health-check-mode: tcp
      pangolin.ingress.k8s.io/health-check-path: /up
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
      pangolin.ingress.k8s.io/health-check-status: 2xx
  spec:
    ingressClassName: pangolin
    rules:
    - host: c.example.net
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
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        healthCheck:
          mode: tcp
      access:
        healthChecks: true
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
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: c.example.net
    namespace: shop
    name: pic-shop-c-c0ea45a6
    owners:
    - namespace: shop
      name: c
    held: false
    labels:
      pic.ingress.k8s.io/name: c
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-c
    spec:
      enabled: true
      name: c.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: c
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: InvalidAnnotation
    object:
      kind: Ingress
      namespace: shop
      name: b
    host: null
    hosts:
    - b.example.net
    mentions: [pangolin.ingress.k8s.io/health-check-mode, health-check-path]
  - level: Warning
    reason: InvalidAnnotation
    object:
      kind: Ingress
      namespace: shop
      name: c
    host: null
    hosts:
    - c.example.net
    mentions: [pangolin.ingress.k8s.io/health-check-status, 2xx]
