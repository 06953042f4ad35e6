what: Nothing is made for an Ingress that is being deleted, whatever it waits for.
area: deletion
stack: prod
settings: {registerNamespace: pic, stackId: 0a0a0a0a}
now: '2025-01-01T01:00:00Z'
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-shop-web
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
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Normal
    reason: BeingDeleted
    object:
      kind: Ingress
      namespace: shop
      name: web
    host: a.example.net
    mentions: [example.org/cleanup]
