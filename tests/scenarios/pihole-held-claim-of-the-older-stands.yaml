what: An older Ingress that can be read keeps the record, whatever is wrong with a younger one.
area: pihole
settings: {targets: [pangolin, pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: old
    namespace: shop
    uid: uid-old
    creationTimestamp: '2026-01-01T00:00:00Z'
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: 192.0.2.2}
  spec:
    ingressClassName: nginx
    rules:
    - {host: web.lan}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: young
    namespace: shop
    uid: uid-young
    creationTimestamp: '2026-02-01T00:00:00Z'
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: none}
  spec:
    ingressClassName: nginx
    rules:
    - {host: web.lan}
piholeRecords:
- {host: web.lan, ip: 192.0.2.7, ours: true}
plan:
  version: 1
  resources: []
  records:
  - host: web.lan
    ip: 192.0.2.2
    owners:
    - {namespace: shop, name: old}
  notices:
  - level: Warning
    reason: InvalidTargetIP
    object: {kind: Ingress, namespace: shop, name: young}
    host: null
    hosts: [web.lan]
    mentions: [pihole.io/target-ip]
