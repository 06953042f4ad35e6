what: A namespace gets records only for the hosts that hostPolicy gives it.
area: pihole
settings:
  targets:
  - pihole
  piholeTargetIp: 192.0.2.1
  hostPolicy: {shop: [a.example.net]}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-shop, creationTimestamp: '2024-01-01T00:00:00Z', annotations: {pihole.io/register: 'true'}}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: zoo, uid: uid-zoo, creationTimestamp: '2024-01-01T00:00:00Z', annotations: {pihole.io/register: 'true'}}
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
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
  - level: Warning
    reason: HostNotAllowed
    object: {kind: Ingress, namespace: zoo, name: web}
    host: b.example.net
    mentions: ['pic:hostPolicy']
