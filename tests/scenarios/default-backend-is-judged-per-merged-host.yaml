what: A root path of another Ingress of the host replaces a default backend. Of two default backends
  the older one wins.
area: backends
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: old
    namespace: shop
    uid: uid-old
    creationTimestamp: '2025-01-01T00:00:00Z'
  spec:
    ingressClassName: pangolin
    defaultBackend: {service: {name: rest, port: {number: 80}}}
    rules:
    - {host: a.example.net}
    - {host: b.example.net}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: young, namespace: shop, uid: uid-young}
  spec:
    ingressClassName: pangolin
    defaultBackend: {service: {name: web, port: {number: 80}}}
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - {host: b.example.net}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-old-183e749c
    owners:
    - {namespace: shop, name: old}
    - {namespace: shop, name: young}
    held: false
    labels:
      pic.ingress.k8s.io/name: old
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-old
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
    namespace: shop
    name: pic-shop-old-2a26499d
    owners:
    - {namespace: shop, name: old}
    - {namespace: shop, name: young}
    held: false
    labels:
      pic.ingress.k8s.io/name: old
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-old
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
      - ip: rest.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: DuplicatePath
    object: {kind: Ingress, namespace: shop, name: young}
    host: b.example.net
