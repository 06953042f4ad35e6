what: Each controller has annotations that protect.
area: annotations
settings: {foreignProtection: warn}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web0
    namespace: shop
    uid: uid-web0
    annotations:
      traefik.ingress.kubernetes.io/router.middlewares: shop-auth@kubernetescrd
  spec:
    ingressClassName: pangolin
    rules:
    - host: h0.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web1
    namespace: shop
    uid: uid-web1
    annotations:
      haproxy.org/allow-list: 10.0.0.0/8
  spec:
    ingressClassName: pangolin
    rules:
    - host: h1.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web2
    namespace: shop
    uid: uid-web2
    annotations:
      haproxy-ingress.github.io/oauth: oauth2_proxy
  spec:
    ingressClassName: pangolin
    rules:
    - host: h2.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web3
    namespace: shop
    uid: uid-web3
    annotations:
      konghq.com/plugins: key-auth
  spec:
    ingressClassName: pangolin
    rules:
    - host: h3.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web4
    namespace: shop
    uid: uid-web4
    annotations:
      alb.ingress.kubernetes.io/scheme: internal
  spec:
    ingressClassName: pangolin
    rules:
    - host: h4.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web5
    namespace: shop
    uid: uid-web5
    annotations:
      nginx.com/jwt-key: keys
  spec:
    ingressClassName: pangolin
    rules:
    - host: h5.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web6
    namespace: shop
    uid: uid-web6
    annotations:
      appgw.ingress.kubernetes.io/use-private-ip: "true"
  spec:
    ingressClassName: pangolin
    rules:
    - host: h6.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web7
    namespace: shop
    uid: uid-web7
    annotations:
      k8s.apisix.apache.org/blocklist-source-range: 10.0.0.0/8
  spec:
    ingressClassName: pangolin
    rules:
    - host: h7.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web8
    namespace: shop
    uid: uid-web8
    annotations:
      ingress.kubernetes.io/auth-type: basic
  spec:
    ingressClassName: pangolin
    rules:
    - host: h8.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web9
    namespace: shop
    uid: uid-web9
    annotations:
      nginx.ingress.kubernetes.io/some-new-auth-thing: x
  spec:
    ingressClassName: pangolin
    rules:
    - host: h9.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web10
    namespace: shop
    uid: uid-web10
    annotations:
      nginx.ingress.kubernetes.io/server-snippet: 'location / { deny all; }'
  spec:
    ingressClassName: pangolin
    rules:
    - host: h10.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: h0.example.net
    namespace: shop
    name: pic-shop-web0-e8cf03d0
    owners:
    - namespace: shop
      name: web0
    held: false
    labels:
      pic.ingress.k8s.io/name: web0
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web0
    spec:
      enabled: true
      name: h0.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h0
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h1.example.net
    namespace: shop
    name: pic-shop-web1-92e5c21f
    owners:
    - namespace: shop
      name: web1
    held: false
    labels:
      pic.ingress.k8s.io/name: web1
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web1
    spec:
      enabled: true
      name: h1.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h1
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h10.example.net
    namespace: shop
    name: pic-shop-web10-f2fa1b16
    owners:
    - namespace: shop
      name: web10
    held: false
    labels:
      pic.ingress.k8s.io/name: web10
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web10
    spec:
      enabled: true
      name: h10.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h10
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h2.example.net
    namespace: shop
    name: pic-shop-web2-4ba991e5
    owners:
    - namespace: shop
      name: web2
    held: false
    labels:
      pic.ingress.k8s.io/name: web2
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web2
    spec:
      enabled: true
      name: h2.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h2
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h3.example.net
    namespace: shop
    name: pic-shop-web3-2200f8ec
    owners:
    - namespace: shop
      name: web3
    held: false
    labels:
      pic.ingress.k8s.io/name: web3
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web3
    spec:
      enabled: true
      name: h3.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h3
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h4.example.net
    namespace: shop
    name: pic-shop-web4-f7e0dc33
    owners:
    - namespace: shop
      name: web4
    held: false
    labels:
      pic.ingress.k8s.io/name: web4
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web4
    spec:
      enabled: true
      name: h4.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h4
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h5.example.net
    namespace: shop
    name: pic-shop-web5-07cfd1c5
    owners:
    - namespace: shop
      name: web5
    held: false
    labels:
      pic.ingress.k8s.io/name: web5
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web5
    spec:
      enabled: true
      name: h5.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h5
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h6.example.net
    namespace: shop
    name: pic-shop-web6-5dfe986c
    owners:
    - namespace: shop
      name: web6
    held: false
    labels:
      pic.ingress.k8s.io/name: web6
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web6
    spec:
      enabled: true
      name: h6.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h6
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h7.example.net
    namespace: shop
    name: pic-shop-web7-d49e9a7f
    owners:
    - namespace: shop
      name: web7
    held: false
    labels:
      pic.ingress.k8s.io/name: web7
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web7
    spec:
      enabled: true
      name: h7.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h7
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h8.example.net
    namespace: shop
    name: pic-shop-web8-88c0c246
    owners:
    - namespace: shop
      name: web8
    held: false
    labels:
      pic.ingress.k8s.io/name: web8
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web8
    spec:
      enabled: true
      name: h8.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h8
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: h9.example.net
    namespace: shop
    name: pic-shop-web9-b6211dfc
    owners:
    - namespace: shop
      name: web9
    held: false
    labels:
      pic.ingress.k8s.io/name: web9
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web9
    spec:
      enabled: true
      name: h9.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h9
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web0}
    host: h0.example.net
    mentions: [traefik.ingress.kubernetes.io/router.middlewares]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web1}
    host: h1.example.net
    mentions: [haproxy.org/allow-list]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web10}
    host: h10.example.net
    mentions: [nginx.ingress.kubernetes.io/server-snippet]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web2}
    host: h2.example.net
    mentions: [haproxy-ingress.github.io/oauth]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web3}
    host: h3.example.net
    mentions: [konghq.com/plugins]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web4}
    host: h4.example.net
    mentions: [alb.ingress.kubernetes.io/scheme]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web5}
    host: h5.example.net
    mentions: [nginx.com/jwt-key]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web6}
    host: h6.example.net
    mentions: [appgw.ingress.kubernetes.io/use-private-ip]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web7}
    host: h7.example.net
    mentions: [k8s.apisix.apache.org/blocklist-source-range]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web8}
    host: h8.example.net
    mentions: [ingress.kubernetes.io/auth-type]
  - level: Warning
    reason: ForeignProtection
    object: {kind: Ingress, namespace: shop, name: web9}
    host: h9.example.net
    mentions: [nginx.ingress.kubernetes.io/some-new-auth-thing]
