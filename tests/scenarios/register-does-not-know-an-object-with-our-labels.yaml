what: An object that has our labels but is neither in the register nor as pic would write it blocks its
  host and is not changed.
area: register
stack: prod
settings:
  registerNamespace: pic
  stackId: 0a0a0a0a
now: '2025-01-01T12:00:00Z'
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-shop, creationTimestamp: '2024-01-01T00:00:00Z'}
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
    name: by-hand
    namespace: zoo
    uid: uid-of-zoo-object
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: zoo
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/stack-id: 0a0a0a0a
      pic.ingress.k8s.io/uid: uid-zoo
    ownerReferences:
    - {apiVersion: networking.k8s.io/v1, kind: Ingress, name: web, uid: uid-zoo, controller: true}
  spec:
    enabled: true
    name: a.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
    targets:
    - {ip: web.zoo.svc.cluster.local, port: 80, method: http}
  ---
  apiVersion: v1
  kind: ConfigMap
  metadata:
    name: pic-prod-3
    namespace: pic
    labels: {pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/bucket: '3'}
  data:
    _bucket: '{"stack":"0a0a0a0a","serial":1}'
    b.example.net: '{"namespace":"shop","source":"Ingress/web","tunnel":"shop/default","since":"2024-01-01T00:00:00Z","serial":2,"gone":"2025-01-01T00:00:00Z","goneBy":"kubernetes"}'
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
