what: subdomain is refused on an Ingress with two hosts.
area: hosts
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pangolin.ingress.k8s.io/subdomain: www}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: b.example.net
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
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net, b.example.net]
    mentions: [pangolin.ingress.k8s.io/subdomain]
