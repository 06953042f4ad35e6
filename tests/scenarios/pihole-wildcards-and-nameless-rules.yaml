what: A wildcard is skipped with a notice, and a rule without a host is skipped without one.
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
    - host: '*.example.net'
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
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
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: '*.example.net'
