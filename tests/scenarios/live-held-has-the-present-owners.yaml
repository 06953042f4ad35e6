what: A held object is owned by the Ingresses that claim its host now.
area: holding
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: new
    namespace: shop
    uid: uid-new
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
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: late, namespace: shop, uid: uid-late}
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
    - {namespace: shop, name: new}
    - {namespace: shop, name: late}
    held: true
    labels:
      pic.ingress.k8s.io/name: new
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-new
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
    reason: DuplicatePath
    object: {kind: Ingress, namespace: shop, name: late}
    host: a.example.net
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: new}
    host: null
    hosts: [a.example.net]
    mentions: ['pic:tunnelNamespace']
