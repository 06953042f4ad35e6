what: A live host is held while one of its ports is missing.
area: holding
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /a
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /b
          pathType: Prefix
          backend: {service: {name: web, port: {number: 9}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80}]}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-web-6d208acc
    namespace: shop
    uid: uid-of-web-object
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-web
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: web
      uid: uid-web
      controller: true
  spec:
    enabled: true
    name: a.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig:
      domainName: example.net
      subdomain: a
      sso: false
      blockAccess: false
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http, path: '^/b(/|$)', pathMatchType: regex, priority: 106}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {namespace: shop, name: web}
    held: true
    labels: {pic.ingress.k8s.io/name: web, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.prod,
      pic.ingress.k8s.io/uid: uid-web}
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
      targets:
      - {ip: old.shop.svc.cluster.local, port: 80, method: http, path: ^/b(/|$), pathMatchType: regex,
        priority: 106}
  records: []
  notices:
  - level: Warning
    reason: BackendInvalid
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/b, 9, 80]
