what: With hostPolicy a namespace gets only the hosts that match its patterns. A star spans several
  labels, and does not match the apex.
area: hosts
settings: {hostPolicy: {shop: ['*.team.example.net']}}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: x.y.team.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: team.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: other.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: x.y.team.example.net
    namespace: shop
    name: pic-shop-web-524e55b1
    owners:
    - {namespace: shop, name: web}
    held: false
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web
    spec:
      enabled: true
      name: x.y.team.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: x.y.team
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: HostNotAllowed
    object: {kind: Ingress, namespace: shop, name: web}
    host: other.example.net
    mentions: ['pic:hostPolicy', '*.team.example.net']
  - level: Warning
    reason: HostNotAllowed
    object: {kind: Ingress, namespace: shop, name: web}
    host: team.example.net
    mentions: ['pic:hostPolicy', '*.team.example.net']
