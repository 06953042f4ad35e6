what: A default backend without a host exposes nothing.
area: backends
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    defaultBackend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: EmptyHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
