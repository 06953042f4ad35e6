what: With dns-local only the IPv4 record is declared, and the IPv6 address is reported.
area: pihole
settings: {targets: [pangolin, pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1, piholeApi: dns-local}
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
piholeRecords: []
plan:
  version: 1
  resources: []
  records:
  - host: web.lan
    ip: 192.0.2.1
    owners:
    - {namespace: shop, name: web}
  notices:
  - level: Warning
    reason: IPv6Unsupported
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [web.lan]
    mentions: ['2001:db8::1', 'pic:piholeApi', dns-local]
