what: A record with another address that pic did not make is never overwritten. The other family of
  the host is declared.
area: pihole
settings: {targets: [pangolin, pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: '192.0.2.1,2001:db8::1'}
  spec:
    ingressClassName: nginx
    rules:
    - {host: web.lan}
piholeRecords:
- {host: web.lan, ip: 192.0.2.9}
- {host: web.lan, ip: 192.0.2.8}
- {host: other.lan, ip: 192.0.2.1}
plan:
  version: 1
  resources: []
  records:
  - host: web.lan
    ip: 2001:db8::1
    owners:
    - {namespace: shop, name: web}
  notices:
  - level: Warning
    reason: RecordConflict
    object: {kind: Ingress, namespace: shop, name: web}
    host: web.lan
    mentions: [192.0.2.8, 192.0.2.9, 192.0.2.1, 'pic:piholeTakeOver']
