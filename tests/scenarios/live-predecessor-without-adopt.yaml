what: Without adopt, an object of the Go controller blocks its host, and no other.
area: adoption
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
  metadata:
    name: go-object
    namespace: shop
    uid: uid-of-web-object
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/uid: uid-web
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: web
      uid: uid-web
      controller: true
  spec:
    enabled: true
    name: go-name
    protocol: http
    tunnelRef: {name: default}
    httpConfig:
      domainName: example.net
      subdomain: a
      sso: false
      blockAccess: false
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: ['pic:adopt']
