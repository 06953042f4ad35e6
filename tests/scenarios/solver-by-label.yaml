what: An Ingress with the label of a cert-manager solver never owns a host. If its class is not ours,
  it gets no notice.
area: selection
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: solve
    namespace: shop
    uid: uid-solve
    labels: {acme.cert-manager.io/http01-solver: 'true'}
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
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: solve-too
    namespace: shop
    uid: uid-solve-too
    labels: {acme.cert-manager.io/http01-solver: 'true'}
  spec:
    ingressClassName: nginx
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
    reason: SolverIgnored
    object: {kind: Ingress, namespace: shop, name: solve}
    host: null
    hosts: [a.example.net]
    mentions: [cert-manager]
