what: While its move to another namespace is held, a record stays if its owner may still ask for it in a misspelt
  annotation.
area: pihole
stack: prod
settings:
  registerNamespace: pic
  stackId: 0a0a0a0a
  targets: [pihole]
  piholeUrl: http://192.0.2.53
  piholeTargetIp: 192.0.2.1
now: '2025-01-01T12:00:00Z'
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-shop-web
    creationTimestamp: '2024-01-01T00:00:00Z'
    annotations: {pihole.io/register: 'true', pihole.io/host: 'a.example.net'}
  spec:
    ingressClassName: nginx
    rules:
    - host: b.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: zoo
    uid: uid-zoo-web
    creationTimestamp: '2024-01-01T00:00:00Z'
    annotations: {pihole.io/register: 'true'}
  spec:
    ingressClassName: nginx
    rules:
    - host: a.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: v1
  kind: ConfigMap
  metadata:
    name: pic-prod-6
    namespace: pic
    labels: {pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/bucket: '6'}
  data:
    _bucket: '{"stack":"0a0a0a0a","serial":1}'
    a.example.net: '{"A":{"ip":"192.0.2.1","namespace":"shop","source":"Ingress/web","since":"2024-01-01T00:00:00Z","serial":1}}'
piholeRecords:
- {host: a.example.net, ip: 192.0.2.1, ours: true}
plan:
  version: 1
  resources: []
  records:
  - host: a.example.net
    ip: 192.0.2.1
    owners: []
  notices:
  - level: Warning
    reason: Held
    object: {kind: DNS record, namespace: '', name: a.example.net/A}
    host: a.example.net/A
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [b.example.net]
