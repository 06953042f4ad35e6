what: A canary of ingress-nginx owns no host.
area: selection
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: canary
    namespace: shop
    uid: uid-canary
    annotations: {nginx.ingress.kubernetes.io/canary: 'true'}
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
  - level: Normal
    reason: CanaryIgnored
    object: {kind: Ingress, namespace: shop, name: canary}
    host: null
    hosts: [a.example.net]
