what: A host with nothing but a solver path is not claimed, even if the Ingress has a default backend.
area: selection
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    defaultBackend: {service: {name: rest, port: {number: 80}}}
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: b.example.net
      http:
        paths:
        - path: /.well-known/acme-challenge/t0ken
          pathType: Prefix
          backend:
            service: {name: cm-acme-http-solver-4z, port: {number: 80}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: owner, namespace: zoo, uid: uid-owner}
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: /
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
    namespace: zoo
    name: pic-zoo-owner-f5a1f6ef
    owners:
    - {namespace: zoo, name: owner}
    held: false
    labels:
      pic.ingress.k8s.io/name: owner
      pic.ingress.k8s.io/namespace: zoo
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-owner
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: b
        sso: false
        blockAccess: false
      targets:
      - ip: web.zoo.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Normal
    reason: SolverIgnored
    object: {kind: Ingress, namespace: shop, name: web}
    host: b.example.net
    mentions: [/.well-known/acme-challenge/t0ken]
