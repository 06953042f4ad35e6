what: Our record stays declared if another client adds one with the same name. This is reported, and
  nothing is taken over.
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
    - {host: same.lan}
piholeRecords:
- {host: web.lan, ip: 192.0.2.1, ours: true}
- {host: web.lan, ip: 192.0.2.9}
- {host: same.lan, ip: 192.0.2.7, ours: true}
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
  - level: Normal
    reason: RecordExists
    object: {kind: Ingress, namespace: shop, name: web}
    host: same.lan
    mentions: [192.0.2.1]
  - level: Warning
    reason: RecordConflict
    object: {kind: Ingress, namespace: shop, name: web}
    host: web.lan
    mentions: [192.0.2.9, 192.0.2.1]
