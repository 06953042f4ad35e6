what: If an Ingress cannot be read, its new host is refused, because the other Ingress of its namespace
  would get its requests.
area: holding
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: old
    namespace: shop
    uid: uid-old
    creationTimestamp: '2020-01-01T00:00:00Z'
    annotations:
      pangolin.ingress.k8s.io/enabled: perhaps
      pangolin.ingress.k8s.io/sso: 'true'
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /old
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    creationTimestamp: '2025-01-01T00:00:00Z'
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
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: old}
    host: null
    hosts: [a.example.net]
    mentions: [pangolin.ingress.k8s.io/enabled]
