what: Solver paths in an Ingress with other paths are left out. A path below the challenge that has
  another Service stays.
area: selection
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
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /.well-known/acme-challenge/t0ken
          pathType: ImplementationSpecific
          backend:
            service:
              name: cm-acme-http-solver-4z
              port: {number: 8089}
        - path: /.well-known/acme-challenge/own
          pathType: Exact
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
      httpConfig:
        domainName: example.net
        subdomain: a
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: /.well-known/acme-challenge/own
        pathMatchType: exact
        priority: 165
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Normal
    reason: SolverIgnored
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/.well-known/acme-challenge/t0ken]
