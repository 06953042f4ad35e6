what: A record with the same address that pic did not make is reported and stays, on whichever line
  it is.
area: pihole
settings: {targets: [pangolin, pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1}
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
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: nas
    namespace: shop
    uid: uid-nas
    annotations: {pihole.io/register: 'true'}
  spec:
    ingressClassName: nginx
    rules:
    - {host: nas.lan}
piholeRecords:
- {host: web.lan, ip: 192.0.2.1}
- {host: nas.lan, ip: 192.0.2.1, exclusive: false}
- {host: nas.lan, ip: 192.0.2.9}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Normal
    reason: RecordExists
    object: {kind: Ingress, namespace: shop, name: nas}
    host: nas.lan
    mentions: [192.0.2.1, 192.0.2.9]
  - level: Normal
    reason: RecordExists
    object: {kind: Ingress, namespace: shop, name: web}
    host: web.lan
    mentions: [192.0.2.1]
