what: While the address is invalid, a live record is held, even if a younger Ingress requests the host.
  A host without a record goes to the next Ingress.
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
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: 192.0.2.300}
  spec:
    ingressClassName: nginx
    rules:
    - {host: web.lan}
    - {host: new.lan}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: young
    namespace: shop
    uid: uid-young
    creationTimestamp: '2026-02-01T00:00:00Z'
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: 192.0.2.2}
  spec:
    ingressClassName: nginx
    rules:
    - {host: web.lan}
    - {host: new.lan}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: same
    namespace: shop
    uid: uid-same
    creationTimestamp: '2026-02-01T00:00:00Z'
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: 192.0.2.7}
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
  - host: new.lan
    ip: 192.0.2.2
    owners:
    - {namespace: shop, name: young}
  - host: web.lan
    ip: 192.0.2.7
    owners:
    - {namespace: shop, name: old}
    - {namespace: shop, name: same}
  notices:
  - level: Warning
    reason: InvalidTargetIP
    object: {kind: Ingress, namespace: shop, name: old}
    host: null
    hosts: [web.lan, new.lan]
    mentions: [pihole.io/target-ip, 192.0.2.300]
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: shop, name: young}
    host: web.lan
