what: A key that looks like sso or block-access protects unless it plainly says false, and the right
  key is named. Under another tool's prefix, it refuses the new host.
area: annotations
settings:
  foreignProtection: warn
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web0
    namespace: shop
    uid: uid-web0
    annotations:
      pangolin.ingress.kubernetes.io/sso: "true"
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
      pangolin.k8s.io/sso: "maybe"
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
      pangolin.io/block-access: "yes"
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
      pangolin/sso: "1"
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
      pangolin.ingress.k8s.io/SSO: "true"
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
      pangolin.ingress.k8s.io/blockAccess: "true"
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
      pangolin.ingres.k8s.io/sso: "true"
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
      Pangolin.Ingress.K8s.io/sso: "true"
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
    labels:
      pangolin.ingress.k8s.io/sso: "true"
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
      pangolin.ingress.kubernetes.io/sso: "false"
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
      pangolin.io/sso: "true"
      pangolin.ingress.k8s.io/sso: "false"
  spec:
    ingressClassName: pangolin
    rules:
    - host: h10.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web11
    namespace: shop
    uid: uid-web11
    annotations:
      example.com/sso: "true"
  spec:
    ingressClassName: pangolin
    rules:
    - host: h11.example.net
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
    - {namespace: shop, name: web0}
    held: false
    labels: {pic.ingress.k8s.io/name: web0, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web0}
    spec:
      enabled: true
      name: h0.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h0, sso: true, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h1.example.net
    namespace: shop
    name: pic-shop-web1-92e5c21f
    owners:
    - {namespace: shop, name: web1}
    held: false
    labels: {pic.ingress.k8s.io/name: web1, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web1}
    spec:
      enabled: true
      name: h1.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h1, sso: true, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h10.example.net
    namespace: shop
    name: pic-shop-web10-f2fa1b16
    owners:
    - {namespace: shop, name: web10}
    held: false
    labels: {pic.ingress.k8s.io/name: web10, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web10}
    spec:
      enabled: true
      name: h10.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h10, sso: true, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h2.example.net
    namespace: shop
    name: pic-shop-web2-4ba991e5
    owners:
    - {namespace: shop, name: web2}
    held: false
    labels: {pic.ingress.k8s.io/name: web2, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web2}
    spec:
      enabled: true
      name: h2.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h2, sso: false, blockAccess: true}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h3.example.net
    namespace: shop
    name: pic-shop-web3-2200f8ec
    owners:
    - {namespace: shop, name: web3}
    held: false
    labels: {pic.ingress.k8s.io/name: web3, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web3}
    spec:
      enabled: true
      name: h3.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h3, sso: true, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h4.example.net
    namespace: shop
    name: pic-shop-web4-f7e0dc33
    owners:
    - {namespace: shop, name: web4}
    held: false
    labels: {pic.ingress.k8s.io/name: web4, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web4}
    spec:
      enabled: true
      name: h4.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h4, sso: true, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h5.example.net
    namespace: shop
    name: pic-shop-web5-07cfd1c5
    owners:
    - {namespace: shop, name: web5}
    held: false
    labels: {pic.ingress.k8s.io/name: web5, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web5}
    spec:
      enabled: true
      name: h5.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h5, sso: false, blockAccess: true}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h6.example.net
    namespace: shop
    name: pic-shop-web6-5dfe986c
    owners:
    - {namespace: shop, name: web6}
    held: false
    labels: {pic.ingress.k8s.io/name: web6, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web6}
    spec:
      enabled: true
      name: h6.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h6, sso: true, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h7.example.net
    namespace: shop
    name: pic-shop-web7-d49e9a7f
    owners:
    - {namespace: shop, name: web7}
    held: false
    labels: {pic.ingress.k8s.io/name: web7, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web7}
    spec:
      enabled: true
      name: h7.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h7, sso: true, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h8.example.net
    namespace: shop
    name: pic-shop-web8-88c0c246
    owners:
    - {namespace: shop, name: web8}
    held: false
    labels: {pic.ingress.k8s.io/name: web8, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web8}
    spec:
      enabled: true
      name: h8.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h8, sso: true, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: h9.example.net
    namespace: shop
    name: pic-shop-web9-b6211dfc
    owners:
    - {namespace: shop, name: web9}
    held: false
    labels: {pic.ingress.k8s.io/name: web9, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web9}
    spec:
      enabled: true
      name: h9.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: h9, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web0}
    host: null
    hosts: [h0.example.net]
    mentions: [pangolin.ingress.kubernetes.io/sso]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web1}
    host: null
    hosts: [h1.example.net]
    mentions: [pangolin.k8s.io/sso]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web10}
    host: null
    hosts: [h10.example.net]
    mentions: [pangolin.io/sso]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web11}
    host: null
    hosts: [h11.example.net]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web11}
    host: h11.example.net
  - level: Normal
    reason: BlockAccess
    object: {kind: Ingress, namespace: shop, name: web2}
    host: null
    hosts: [h2.example.net]
    mentions: [block-access]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web2}
    host: null
    hosts: [h2.example.net]
    mentions: [pangolin.io/block-access]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web3}
    host: null
    hosts: [h3.example.net]
    mentions: [pangolin/sso]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web4}
    host: null
    hosts: [h4.example.net]
    mentions: [pangolin.ingress.k8s.io/SSO]
  - level: Normal
    reason: BlockAccess
    object: {kind: Ingress, namespace: shop, name: web5}
    host: null
    hosts: [h5.example.net]
    mentions: [block-access]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web5}
    host: null
    hosts: [h5.example.net]
    mentions: [pangolin.ingress.k8s.io/blockAccess]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web6}
    host: null
    hosts: [h6.example.net]
    mentions: [pangolin.ingres.k8s.io/sso]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web7}
    host: null
    hosts: [h7.example.net]
    mentions: [Pangolin.Ingress.K8s.io/sso]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web8}
    host: null
    hosts: [h8.example.net]
    mentions: [pangolin.ingress.k8s.io/sso]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web9}
    host: null
    hosts: [h9.example.net]
    mentions: [pangolin.ingress.kubernetes.io/sso]
