what: With piholeTakeOver pic, only records of another stack or another cluster are taken over.
area: pihole
settings: {targets: [pihole], piholeUrl: 'http://pihole.lan', piholeTargetIp: 192.0.2.1, piholeTakeOver: pic}
manifests: |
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
    - {host: stack.lan}
    - {host: cluster.lan}
    - {host: hand.lan}
    - {host: same.lan}
piholeRecords:
- {host: stack.lan, ip: 192.0.2.9, maker: stack}
- {host: cluster.lan, ip: 192.0.2.9, maker: cluster}
- {host: hand.lan, ip: 192.0.2.9}
- {host: same.lan, ip: 192.0.2.1, maker: stack}
plan:
  version: 1
  resources: []
  records:
  - host: cluster.lan
    ip: 192.0.2.1
    owners:
    - namespace: shop
      name: web
  - host: same.lan
    ip: 192.0.2.1
    owners:
    - namespace: shop
      name: web
  - host: stack.lan
    ip: 192.0.2.1
    owners:
    - namespace: shop
      name: web
  notices:
  - level: Warning
    reason: RecordTakenOver
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: cluster.lan
    mentions: [192.0.2.9, 192.0.2.1]
  - level: Warning
    reason: RecordConflict
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: hand.lan
    mentions: [192.0.2.9, 192.0.2.1, 'pic:piholeTakeOver']
  - level: Warning
    reason: RecordTakenOver
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: same.lan
    mentions: [192.0.2.1]
  - level: Warning
    reason: RecordTakenOver
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: stack.lan
    mentions: [192.0.2.9, 192.0.2.1]
