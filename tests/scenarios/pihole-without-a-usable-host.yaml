what: An Ingress that requests records without a usable host gets a warning.
area: pihole
settings: {targets: [pangolin, pihole], piholeTargetIp: 192.0.2.1}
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
    - http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: _
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: empty
    namespace: shop
    uid: uid-empty
    annotations: {pihole.io/register: 'true', pihole.io/hosts: ' , '}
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
  records: []
  notices:
  - level: Warning
    reason: NoHosts
    object: {kind: Ingress, namespace: shop, name: empty}
    host: null
    hosts: [a.example.net]
    mentions: [pihole.io/hosts]
  - level: Warning
    reason: NoHosts
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [_]
    mentions: [pihole.io/hosts]
