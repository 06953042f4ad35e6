what: A held host gets newly requested protection at once, and keeps the protection it has.
area: holding
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pangolin.ingress.k8s.io/block-access: 'true'}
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
  kind: PangolinTunnel
  metadata: {name: other, namespace: shop}
  spec: {}
  status: {status: Ready}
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
      sso: true
      blockAccess: false
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {namespace: shop, name: web}
    held: true
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-web
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: a
        sso: true
        blockAccess: true
      targets:
      - ip: old.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Normal
    reason: BlockAccess
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: [block-access]
  - level: Warning
    reason: TargetCannot
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: ['pic:tunnelNamespace']
