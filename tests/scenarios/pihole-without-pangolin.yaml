what: With pihole as the only target there are only records.
area: pihole
settings: {targets: [pihole], piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pihole.io/register: 'true'}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources: []
  records:
  - host: a.example.net
    ip: 192.0.2.1
    owners:
    - {namespace: shop, name: web}
  notices:
  - level: Normal
    reason: AddressGuess
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [pihole.io/target-ip]
