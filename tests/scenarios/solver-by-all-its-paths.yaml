what: An Ingress is a solver if all its paths serve a challenge, by their Service or by their path.
area: selection
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: solve, namespace: shop, uid: uid-solve}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /.well-known/acme-challenge/t0ken
          pathType: ImplementationSpecific
          backend: {service: {name: any, port: {number: 80}}}
        - path: /x
          pathType: Prefix
          backend:
            service: {name: cm-acme-http-solver-4z, port: {number: 80}}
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
