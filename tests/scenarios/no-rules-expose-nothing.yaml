what: An Ingress without rules and without a default backend exposes nothing.
area: hosts
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec: {ingressClassName: pangolin}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: empty, namespace: shop, uid: uid-empty}
  spec: {ingressClassName: pangolin, rules: []}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: NoRules
    object: {kind: Ingress, namespace: shop, name: empty}
    host: null
  - level: Warning
    reason: NoRules
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
