what: Without a default class among the classes in the files, an Ingress without a class counts if it
  is wanted.
area: files
settings:
  ingressClasses: [pangolin, '']
files: {partial: true}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: a, namespace: shop, uid: uid-a}
  spec:
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80, name: http}]}
  ---
  apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata: {name: nginx}
  spec: {controller: example.net/any}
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
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Normal
    reason: NotInFiles
    object: {kind: IngressClass, namespace: '', name: (default)}
    host: null
    mentions: [--complete]
