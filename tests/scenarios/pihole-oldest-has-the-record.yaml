what: The oldest Ingress decides the record of a host. Ingresses with the same address share it.
area: pihole
settings: {targets: [pangolin, pihole], piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: aaa
    namespace: shop
    uid: uid-aaa
    annotations: {pihole.io/register: 'true'}
  spec:
    ingressClassName: nginx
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
    uid: uid-old
    annotations:
      pihole.io/register: 'true'
      pihole.io/target-ip: 192.0.2.5
    creationTimestamp: '2025-01-01T00:00:00Z'
  spec:
    ingressClassName: nginx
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
    name: same
    namespace: zoo
    uid: uid-same
    annotations:
      pihole.io/register: 'true'
      pihole.io/target-ip: 192.0.2.5
  spec:
    ingressClassName: nginx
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
    ip: 192.0.2.5
    owners:
    - {namespace: shop, name: old}
    - {namespace: zoo, name: same}
  notices:
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: shop, name: aaa}
    host: a.example.net
