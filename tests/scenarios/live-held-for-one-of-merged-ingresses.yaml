what: A merged host is held while one of its Ingresses cannot be read. The oldest one stays the first
  owner, even if it is the unreadable one.
area: holding
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: old
    namespace: shop
    uid: uid-old
    creationTimestamp: '2020-01-01T00:00:00Z'
  spec: 3
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    creationTimestamp: '2025-01-01T00:00:00Z'
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-old-183e749c
    namespace: shop
    uid: uid-of-old-object
    labels:
      pic.ingress.k8s.io/name: old
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-old
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: old
      uid: uid-old
      controller: true
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: web
      uid: uid-web
      controller: false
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
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-old-183e749c
    owners:
    - {namespace: shop, name: old}
    - {namespace: shop, name: web}
    held: true
    labels:
      pic.ingress.k8s.io/name: old
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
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
      - ip: old.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: InvalidObject
    object: {kind: Ingress, namespace: shop, name: old}
    host: null
