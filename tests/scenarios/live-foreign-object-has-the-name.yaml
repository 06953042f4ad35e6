what: A new host is not declared if a foreign object has its name.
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
  metadata:
    name: pic-shop-web-6d208acc
    namespace: shop
    uid: uid-of-web-object
    labels: {app: theirs}
  spec:
    enabled: true
    name: z.example.org
    protocol: http
    tunnelRef: {name: default}
    httpConfig:
      domainName: example.org
      subdomain: z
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
