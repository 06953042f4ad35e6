what: While register cannot be read, live records of its hosts are held, and new ones are not made.
area: pihole
settings: {targets: [pangolin, pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pihole.io/register: ture, pihole.io/target-ip: 192.0.2.2}
  spec:
    ingressClassName: nginx
    rules:
    - {host: web.lan}
    - {host: new.lan}
    - {host: '*.lan'}
piholeRecords:
- {host: web.lan, ip: 192.0.2.7, ours: true}
- {host: web.lan, ip: '2001:db8::7', ours: true}
- {host: gone.lan, ip: 192.0.2.7, ours: true}
- {host: new.lan, ip: 192.0.2.9}
plan:
  version: 1
  resources: []
  records:
  - host: web.lan
    ip: 192.0.2.7
    owners:
    - {namespace: shop, name: web}
  - host: web.lan
    ip: 2001:db8::7
    owners:
    - {namespace: shop, name: web}
  notices:
  - level: Warning
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [web.lan, new.lan, '*.lan']
    mentions: [pihole.io/register]
