what: A port 443 or named https that says nothing gets the scheme of the settings, and a remark.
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
    - host: a.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 443}}}
    - host: b.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 8443}}}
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
    name: told
    namespace: shop
    uid: uid-told
    annotations:
      pangolin.ingress.k8s.io/backend-scheme: https
  spec:
    ingressClassName: pangolin
    rules:
    - host: d.example.net
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 443}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec:
    ports:
    - {name: a, port: 443}
    - {name: https, port: 8443}
    - {name: c, port: 80}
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
        port: 443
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
        port: 8443
        method: http
  - host: c.example.net
    namespace: shop
    name: pic-shop-web-f20bba9f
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
  - host: d.example.net
    namespace: shop
    name: pic-shop-told-8fe7a737
    owners:
    - namespace: shop
      name: told
    held: false
    labels:
      pic.ingress.k8s.io/name: told
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-told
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
        port: 443
        method: https
  records: []
  notices:
  - level: Normal
    reason: SchemeGuess
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [443, pangolin.ingress.k8s.io/backend-scheme]
  - level: Normal
    reason: SchemeGuess
    object: {kind: Ingress, namespace: shop, name: web}
    host: b.example.net
    mentions: [8443, pangolin.ingress.k8s.io/backend-scheme]
