what: appProtocol says http, https, HTTP/2 without TLS, or nothing.
area: backends
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
  spec:
    ingressClassName: pangolin
    rules:
    - host: h0.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9000}}}
    - host: h1.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9001}}}
    - host: h2.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9002}}}
    - host: h3.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9003}}}
    - host: h4.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9004}}}
    - host: h5.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9005}}}
    - host: h6.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9006}}}
    - host: h7.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9007}}}
    - host: h8.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9008}}}
    - host: h9.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9009}}}
    - host: h10.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9010}}}
    - host: h11.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9011}}}
    - host: h12.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9012}}}
    - host: h13.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9013}}}
    - host: h14.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9014}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec:
    ports:
    - {name: p0, port: 9000, appProtocol: http}
    - {name: p1, port: 9001, appProtocol: ws}
    - {name: p2, port: 9002, appProtocol: kubernetes.io/ws}
    - {name: p3, port: 9003, appProtocol: HTTPS}
    - {name: p4, port: 9004, appProtocol: tls}
    - {name: p5, port: 9005, appProtocol: ssl}
    - {name: p6, port: 9006, appProtocol: wss}
    - {name: p7, port: 9007, appProtocol: kubernetes.io/wss}
    - {name: p8, port: 9008, appProtocol: grpcs}
    - {name: p9, port: 9009, appProtocol: grpc}
    - {name: p10, port: 9010, appProtocol: http2}
    - {name: p11, port: 9011, appProtocol: h2c}
    - {name: p12, port: 9012, appProtocol: kubernetes.io/h2c}
    - {name: p13, port: 9013, appProtocol: tcp}
    - {name: p14, port: 9014, appProtocol: redis}
plan:
  version: 1
  resources:
  - host: h0.example.net
    namespace: shop
    name: pic-shop-web-97732ca7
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
        port: 9000
        method: http
  - host: h1.example.net
    namespace: shop
    name: pic-shop-web-505d7cee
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
        port: 9001
        method: http
  - host: h13.example.net
    namespace: shop
    name: pic-shop-web-78e9e73a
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
      name: h13.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h13
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 9013
        method: http
  - host: h14.example.net
    namespace: shop
    name: pic-shop-web-22510d8a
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
      name: h14.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: h14
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 9014
        method: http
  - host: h2.example.net
    namespace: shop
    name: pic-shop-web-d171929f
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
        port: 9002
        method: http
  - host: h3.example.net
    namespace: shop
    name: pic-shop-web-0c6e4267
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
        port: 9003
        method: https
  - host: h4.example.net
    namespace: shop
    name: pic-shop-web-ff8e657a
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
        port: 9004
        method: https
  - host: h5.example.net
    namespace: shop
    name: pic-shop-web-8b1a2bae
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
        port: 9005
        method: https
  - host: h6.example.net
    namespace: shop
    name: pic-shop-web-dfc88876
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
        port: 9006
        method: https
  - host: h7.example.net
    namespace: shop
    name: pic-shop-web-2a26f4ff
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
        port: 9007
        method: https
  - host: h8.example.net
    namespace: shop
    name: pic-shop-web-c5030d3e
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
        port: 9008
        method: https
  records: []
  notices:
  - level: Warning
    reason: UnsupportedProtocol
    object: {kind: Ingress, namespace: shop, name: web}
    host: h10.example.net
    mentions: [9010, http2]
  - level: Warning
    reason: UnsupportedProtocol
    object: {kind: Ingress, namespace: shop, name: web}
    host: h11.example.net
    mentions: [9011, h2c]
  - level: Warning
    reason: UnsupportedProtocol
    object: {kind: Ingress, namespace: shop, name: web}
    host: h12.example.net
    mentions: [9012, kubernetes.io/h2c]
  - level: Normal
    reason: AppProtocolIgnored
    object: {kind: Ingress, namespace: shop, name: web}
    host: h13.example.net
    mentions: [9013]
  - level: Normal
    reason: AppProtocolIgnored
    object: {kind: Ingress, namespace: shop, name: web}
    host: h14.example.net
    mentions: [9014]
  - level: Warning
    reason: UnsupportedProtocol
    object: {kind: Ingress, namespace: shop, name: web}
    host: h9.example.net
    mentions: [9009]
