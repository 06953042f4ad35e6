what: An object of pic that its finalizers keep is reported, and after ten minutes that is a
  warning.
area: deletion
stack: prod
settings: {registerNamespace: pic, stackId: 0a0a0a0a}
now: '2025-01-01T00:10:01Z'
live: |
  apiVersion: v1
  kind: ConfigMap
  metadata:
    name: pic-prod-6
    namespace: pic
    labels: {pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/bucket: '6'}
  data:
    _bucket: '{"stack":"0a0a0a0a","serial":1}'
    a.example.net: '{"namespace":"shop","source":"Ingress/web","tunnel":"shop/default","since":"2024-01-01T00:00:00Z","serial":1}'
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-web-6d208acc
    namespace: shop
    uid: uid-of-shop-object
    deletionTimestamp: '2025-01-01T00:00:00Z'
    finalizers:
    - tunnel.pangolin.io/finalizer
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-shop-web
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: web
      uid: uid-shop-web
      controller: true
  spec:
    enabled: true
    name: a.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
    targets:
    - {ip: web.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: HeldByFinalizer
    object:
      kind: PangolinResource
      namespace: shop
      name: pic-shop-web-6d208acc
    host: a.example.net
    mentions: [tunnel.pangolin.io/finalizer]
