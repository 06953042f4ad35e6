what: A name that every machine uses for itself, and the name of the Pi-hole, get no record.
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
    - {host: localhost}
    - {host: app.localhost}
    - {host: pi.hole}
    - {host: pihole.lan}
    - {host: nas.lan}
piholeRecords: []
plan:
  version: 1
  resources: []
  records:
  - host: nas.lan
    ip: 192.0.2.1
    owners:
    - namespace: shop
      name: web
  notices:
  - level: Warning
    reason: InvalidHost
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: app.localhost
  - level: Warning
    reason: InvalidHost
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: localhost
  - level: Warning
    reason: InvalidHost
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: pi.hole
  - level: Warning
    reason: InvalidHost
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: pihole.lan
