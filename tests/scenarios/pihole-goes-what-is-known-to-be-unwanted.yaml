what: A record of ours is deleted if its Ingress, its host, the annotation register or its address in
  target-ip is removed.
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
    name: 'off'
    namespace: shop
    uid: uid-off
    annotations: {pihole.io/register: 'false'}
  spec:
    ingressClassName: nginx
    rules:
    - {host: off.lan}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: none
    namespace: shop
    uid: uid-none
    annotations: {}
  spec:
    ingressClassName: nginx
    rules:
    - {host: none.lan}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: invalid
    namespace: shop
    uid: uid-invalid
    annotations: {pihole.io/register: 'true'}
  spec:
    ingressClassName: nginx
    rules:
    - {host: -bad-.lan}
piholeRecords:
- {host: web.lan, ip: 192.0.2.1, ours: true}
- {host: off.lan, ip: 192.0.2.1, ours: true}
- {host: none.lan, ip: 192.0.2.1, ours: true}
- {host: gone.lan, ip: 192.0.2.1, ours: true}
- {host: web.lan, ip: '2001:db8::1', ours: true}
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
    reason: NoHosts
    object: {kind: Ingress, namespace: shop, name: invalid}
    host: null
    hosts: [-bad-.lan]
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: invalid}
    host: -bad-.lan
