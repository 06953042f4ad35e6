what: With a CRD of a single target, the root or else the shortest path is declared, and the others
  are reported.
area: paths
settings: {resourceSchema: target}
manifests: |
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
          backend: {service: {name: api, port: {number: 80}}}
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: b.example.net
      http:
        paths:
        - path: /long
          pathType: Prefix
          backend: {service: {name: api, port: {number: 80}}}
        - path: /x
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {namespace: shop, name: web}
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
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: a}
      target: {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: b.example.net
    namespace: shop
    name: pic-shop-web-9ae7c585
    owners:
    - {namespace: shop, name: web}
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
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: b}
      target: {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: SingleTargetOnly
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a]
  - level: Warning
    reason: SingleTargetOnly
    object: {kind: Ingress, namespace: shop, name: web}
    host: b.example.net
    mentions: [/long]
