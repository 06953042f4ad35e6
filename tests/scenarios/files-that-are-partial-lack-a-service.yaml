what: A Service that is not in the files may exist, although the files have others. Its port number is
  taken, and a port name cannot be looked up. One notice counts the Services.
area: files
files: {partial: true}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: a, namespace: shop, uid: uid-a}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: far, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: b, namespace: shop, uid: uid-b}
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: near, port: {name: http}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80, name: http}]}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-a-ccbfa294
    owners:
    - {namespace: shop, name: a}
    held: false
    labels: {pic.ingress.k8s.io/name: a, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-a}
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
      targets:
      - {ip: far.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: BackendInvalid
    object: {kind: Ingress, namespace: shop, name: b}
    host: b.example.net
  - level: Normal
    reason: NotInFiles
    object: {kind: Service, namespace: shop, name: far}
    host: null
    mentions: [--complete]
