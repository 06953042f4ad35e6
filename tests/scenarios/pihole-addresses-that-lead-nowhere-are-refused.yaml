what: An address that leads each machine to itself, or nowhere from another network, is refused.
area: pihole
settings: {targets: [pihole], piholeUrl: 'http://pihole.lan', piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: '192.0.2.1, fe80::1'}
  spec:
    ingressClassName: nginx
    rules:
    - {host: nas.lan}
piholeRecords: []
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: InvalidTargetIP
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: null
    hosts: [nas.lan]
    mentions: [pihole.io/target-ip, 192.0.2.1, 'fe80::1', 'pic:piholeAllowAddresses']
