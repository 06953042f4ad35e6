what: While an Ingress cannot be read, every record of ours without a request is held, because it may
  belong to that Ingress.
area: pihole
settings: {targets: [pangolin, pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: bad, namespace: shop, uid: uid-bad}
  spec: 3
  ---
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
piholeRecords:
- {host: web.lan, ip: 192.0.2.7, ours: true}
- {host: web.lan, ip: '2001:db8::7', ours: true}
- {host: bad.lan, ip: 192.0.2.7, ours: true}
- {host: hand.lan, ip: 192.0.2.7}
plan:
  version: 1
  resources: []
  records:
  - host: bad.lan
    ip: 192.0.2.7
    owners: []
  - host: web.lan
    ip: 192.0.2.1
    owners:
    - {namespace: shop, name: web}
  notices:
  - level: Warning
    reason: InvalidObject
    object: {kind: Ingress, namespace: shop, name: bad}
    host: null
