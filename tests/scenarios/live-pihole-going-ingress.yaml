what: An Ingress that is being deleted gets no new DNS record, and keeps those that it has.
area: pihole
stack: prod
settings:
  targets: [pihole]
  piholeUrl: http://pi.hole
piholeRecords:
- {host: b.example.net, ip: 192.0.2.1, ours: true}
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-shop-web
    annotations: 
      pihole.io/register: 'true'
      pihole.io/target-ip: 192.0.2.1
    deletionTimestamp: '2025-01-01T00:00:00Z'
    finalizers:
    - example.org/cleanup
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
  metadata:
    name: old
    namespace: shop
    uid: uid-shop-old
    annotations: 
      pihole.io/register: 'true'
      pihole.io/target-ip: 192.0.2.1
    deletionTimestamp: '2025-01-01T00:00:00Z'
    finalizers:
    - example.org/cleanup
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
  - host: b.example.net
    ip: 192.0.2.1
    owners:
    - namespace: shop
      name: old
  notices:
  - level: Normal
    reason: BeingDeleted
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: a.example.net
    mentions: [example.org/cleanup]
