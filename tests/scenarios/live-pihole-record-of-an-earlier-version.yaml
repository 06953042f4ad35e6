what: All stacks of a cluster share the marker of earlier versions. While it is unclear whose such a
  record is, an Ingress that requests it keeps it. A record that this stack did not make is never taken
  over.
area: pihole
settings: {targets: [pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1, piholeTakeOver: true}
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
    - {host: unclear.lan}
    - {host: other.lan}
piholeRecords:
- {host: unclear.lan, ip: 192.0.2.9, ours: true, legacy: true}
- {host: unrequested.lan, ip: 192.0.2.9, ours: true, legacy: true}
- {host: other.lan, ip: 192.0.2.9, legacy: true}
plan:
  version: 1
  resources: []
  records:
  - host: unclear.lan
    ip: 192.0.2.1
    owners:
    - namespace: shop
      name: web
  notices:
  - level: Warning
    reason: RecordConflict
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: other.lan
    mentions: [192.0.2.9, 192.0.2.1, 'pic:piholeTakeOver']
