what: hostPolicy applies to the public host, after domain-name moved it.
area: hosts
settings: {hostPolicy: {shop: [a.example.net]}}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pangolin.ingress.k8s.io/domain-name: example.org}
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
  records: []
  notices:
  - level: Warning
    reason: HostNotAllowed
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.org
    mentions: ['pic:hostPolicy', a.example.net]
