what: A new host is not declared if a foreign object of any name exposes it.
area: ownership
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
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
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata: {name: theirs, namespace: zoo, uid: uid-of-web-object}
  spec: {httpConfig: {subdomain: a}}
  status: {fullDomain: A.example.net.}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
