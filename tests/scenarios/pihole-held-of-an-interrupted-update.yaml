what: An interrupted update leaves two records of ours for one host and family, and one of them is held.
area: pihole
settings: {targets: [pangolin, pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: none}
  spec:
    ingressClassName: nginx
    rules:
    - {host: web.lan}
piholeRecords:
- {host: web.lan, ip: 192.0.2.8, ours: true}
- {host: web.lan, ip: 192.0.2.7, ours: true}
plan:
  version: 1
  resources: []
  records:
  - host: web.lan
    ip: 192.0.2.7
    owners:
    - {namespace: shop, name: web}
  notices:
  - level: Warning
    reason: InvalidTargetIP
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [web.lan]
    mentions: [pihole.io/target-ip]
