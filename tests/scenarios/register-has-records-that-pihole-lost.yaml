what: Records that the register has and Pi-hole does not are made again, and pic says how many.
area: pihole
stack: prod
settings: {targets: [pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1, registerNamespace: pic, stackId: 0a0a0a0a}
now: '2025-01-01T12:00:00Z'
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pihole.io/register: 'true'}
  spec:
    ingressClassName: nginx
    rules:
    - {host: a.example.net}
    - {host: new.example.net}
  ---
  apiVersion: v1
  kind: ConfigMap
  metadata:
    name: pic-prod-6
    namespace: pic
    labels: {pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/bucket: '6'}
  data:
    _bucket: '{"stack":"0a0a0a0a","serial":1}'
    a.example.net: '{"A":{"ip":"192.0.2.1","namespace":"shop","source":"Ingress/web","since":"2024-01-01T00:00:00Z","serial":2}}'
piholeRecords: []
plan:
  version: 1
  resources: []
  records:
  - host: a.example.net
    ip: 192.0.2.1
    owners:
    - namespace: shop
      name: web
  - host: new.example.net
    ip: 192.0.2.1
    owners:
    - namespace: shop
      name: web
  notices:
  - level: Warning
    reason: RecordsLost
    object:
      kind: Pi-hole
      namespace: ''
      name: http://192.0.2.53
    host: null
    mentions: [1]
