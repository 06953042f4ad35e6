what: With pic:foreignProtection warn, a host that only another controller protects is public, and each such host gets a warning.
area: annotations
settings: {foreignProtection: warn}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations:
      nginx.ingress.kubernetes.io/auth-url: https://auth.example.org/verify
      nginx.ingress.kubernetes.io/auth-signin: https://auth.example.org/start
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: b.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: login
    namespace: shop
    uid: uid-login
    annotations:
      nginx.ingress.kubernetes.io/auth-url: https://auth.example.org/verify
      pangolin.ingress.k8s.io/sso: "true"
  spec:
    ingressClassName: pangolin
    rules:
    - host: c.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: public
    namespace: shop
    uid: uid-public
    annotations:
      nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8
      pangolin.ingress.k8s.io/sso: "false"
  spec:
    ingressClassName: pangolin
    rules:
    - host: d.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: open
    namespace: shop
    uid: uid-open
    annotations:
      nginx.ingress.kubernetes.io/whitelist-source-range: 0.0.0.0/0
      alb.ingress.kubernetes.io/scheme: internet-facing
      alb.ingress.kubernetes.io/auth-type: none
  spec:
    ingressClassName: pangolin
    rules:
    - host: e.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: nginx
    namespace: shop
    uid: uid-nginx
    annotations:
      nginx.ingress.kubernetes.io/auth-url: https://auth.example.org/verify
  spec:
    ingressClassName: nginx
    rules:
    - host: f.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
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
  - host: b.example.net
    namespace: shop
    name: pic-shop-web-9ae7c585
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
    name: pic-shop-login-02a6a03a
    owners:
    - namespace: shop
      name: login
    held: false
    labels:
      pic.ingress.k8s.io/name: login
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-login
    spec:
      enabled: true
      name: c.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: c
        sso: true
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: d.example.net
    namespace: shop
    name: pic-shop-public-9b47d178
    owners:
    - namespace: shop
      name: public
    held: false
    labels:
      pic.ingress.k8s.io/name: public
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-public
    spec:
      enabled: true
      name: d.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: d
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: e.example.net
    namespace: shop
    name: pic-shop-open-cd528aab
    owners:
    - namespace: shop
      name: open
    held: false
    labels:
      pic.ingress.k8s.io/name: open
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-open
    spec:
      enabled: true
      name: e.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: e
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Normal
    reason: ForeignAnnotation
    object: {kind: Ingress, namespace: shop, name: login}
    host: null
    hosts: [c.example.net]
    mentions: [nginx.ingress.kubernetes.io/auth-url]
  - level: Normal
    reason: ForeignAnnotation
    object: {kind: Ingress, namespace: shop, name: public}
    host: null
    hosts: [d.example.net]
    mentions: [nginx.ingress.kubernetes.io/whitelist-source-range]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [nginx.ingress.kubernetes.io/auth-url, pangolin.ingress.k8s.io/sso]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web}
    host: b.example.net
    mentions: [nginx.ingress.kubernetes.io/auth-url, pangolin.ingress.k8s.io/sso]
