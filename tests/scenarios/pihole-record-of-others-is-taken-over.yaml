what: With piholeTakeOver, pic replaces a record with any address if its line has no other name.
area: pihole
settings: {targets: [pangolin, pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1, piholeTakeOver: true}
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
    - {host: web.lan}
    - {host: two.lan}
    - {host: same.lan}
piholeRecords:
- {host: web.lan, ip: 192.0.2.9}
- {host: two.lan, ip: 192.0.2.9, exclusive: false}
- {host: same.lan, ip: 192.0.2.1}
plan:
  version: 1
  resources: []
  records:
  - host: same.lan
    ip: 192.0.2.1
    owners:
    - {namespace: shop, name: web}
  - host: web.lan
    ip: 192.0.2.1
    owners:
    - {namespace: shop, name: web}
  notices:
  - level: Warning
    reason: RecordTakenOver
    object: {kind: Ingress, namespace: shop, name: web}
    host: same.lan
    mentions: [192.0.2.1]
  - level: Warning
    reason: RecordConflict
    object: {kind: Ingress, namespace: shop, name: web}
    host: two.lan
    mentions: [192.0.2.9, 192.0.2.1, 'pic:piholeTakeOver']
  - level: Warning
    reason: RecordTakenOver
    object: {kind: Ingress, namespace: shop, name: web}
    host: web.lan
    mentions: [192.0.2.9, 192.0.2.1]
