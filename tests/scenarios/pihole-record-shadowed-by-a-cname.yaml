what: A record is declared although a CNAME of Pi-hole answers in its place, and pic says so.
area: pihole
settings: {targets: [pihole], piholeUrl: 'http://pihole.lan', piholeTargetIp: 192.0.2.1}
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
    - {host: app.lan}
    - {host: web.lan}
piholeRecords:
- {host: app.lan, ip: 192.0.2.1, ours: true}
- {host: app.lan, ip: 192.0.2.9}
piholeShadows: {app.lan: 'nas.lan, a CNAME of dns.cnameRecords', other.lan: nas.lan}
plan:
  version: 1
  resources: []
  records:
  - host: app.lan
    ip: 192.0.2.1
    owners:
    - namespace: shop
      name: web
  - host: web.lan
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
    host: app.lan
    mentions: [192.0.2.9, 192.0.2.1]
  - level: Warning
    reason: RecordShadowed
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: app.lan
    mentions: [nas.lan, dns.cnameRecords]
