what: A live object is deleted if hostPolicy does not allow its host, even if an unreadable Ingress
  has the host as well.
area: deletion
settings: {hostPolicy: {none: ['*']}}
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
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: broken, namespace: shop, uid: uid-broken}
  spec: 3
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
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: broken
      uid: uid-broken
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
  resources: []
  records: []
  notices:
  - level: Warning
    reason: InvalidObject
    object: {kind: Ingress, namespace: shop, name: broken}
    host: null
  - level: Warning
    reason: HostNotAllowed
    object: {kind: Ingress, namespace: shop, name: broken}
    host: a.example.net
    mentions: ['pic:hostPolicy']
  - level: Warning
    reason: HostNotAllowed
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: ['pic:hostPolicy']
