what: If Pi-hole does not answer, records are declared from the Ingresses alone, and this is reported.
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
    name: odd
    namespace: shop
    uid: uid-odd
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: none}
  spec:
    ingressClassName: nginx
    rules:
    - {host: odd.lan}
piholeProblem: 'no answer from http://192.0.2.53: connection refused. Check pic:piholeUrl'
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
    reason: InvalidTargetIP
    object: {kind: Ingress, namespace: shop, name: odd}
    host: null
    hosts: [odd.lan]
    mentions: [pihole.io/target-ip]
  - level: Warning
    reason: PiholeUnreadable
    object: {kind: Pi-hole, namespace: '', name: 'http://192.0.2.53'}
    host: null
    mentions: ['http://192.0.2.53', 'pic:piholeUrl']
