what: A held host is in error if it lacks a protection that its Ingress asks for.
area: holding
stack: prod
settings:
  registerNamespace: pic
  stackId: 0a0a0a0a
  tunnelNamespaces: .
now: '2025-01-01T12:00:00Z'
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-shop-web
    creationTimestamp: '2024-01-01T00:00:00Z'
    annotations: {pangolin.ingress.k8s.io/sso-roles: 'Devs'}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{name: http, port: 80}]}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-web-6d208acc
    namespace: shop
    uid: uid-of-the-object
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/stack-id: 0a0a0a0a
      pic.ingress.k8s.io/uid: uid-shop-web
  spec:
    enabled: true
    name: a.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
    targets: [{ip: web.shop.svc.cluster.local, port: 80, method: http}]
  status: {status: Ready}
  ---
  apiVersion: v1
  kind: ConfigMap
  metadata:
    name: pic-prod-6
    namespace: pic
    labels: {pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/bucket: '6'}
  data:
    _bucket: '{"stack":"0a0a0a0a","serial":1}'
    a.example.net: '{"namespace":"shop","source":"Ingress/web","tunnel":"shop/default","since":"2024-01-01T00:00:00Z","serial":1}'
deployed:
  status: {a.example.net: error}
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
      pic.ingress.k8s.io/stack-id: 0a0a0a0a, pic.ingress.k8s.io/uid: uid-shop-web}
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: a, sso: true, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: ProtectionUnsupported
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
  - level: Warning
    reason: TargetCannot
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
