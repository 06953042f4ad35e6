what: A host that the register remembers is not exposed in another namespace, although its object is gone.
area: register
stack: prod
settings:
  registerNamespace: pic
  stackId: 0a0a0a0a
now: '2025-01-01T12:00:00Z'
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: zoo, uid: uid-zoo, creationTimestamp: '2024-01-01T00:00:00Z'}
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
  apiVersion: v1
  kind: ConfigMap
  metadata:
    name: pic-prod-6
    namespace: pic
    labels: {pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/bucket: '6'}
  data:
    _bucket: '{"stack":"0a0a0a0a","serial":1}'
    a.example.net: '{"namespace":"shop","source":"Ingress/web","tunnel":"shop/default","since":"2024-01-01T00:00:00Z","serial":1,"login":true}'
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: Held
    object: {kind: Ingress, namespace: zoo, name: web}
    host: a.example.net
