what: A path is closed if its backend is not a Service.
area: backends
settings: {targets: [pangolin-api]}
schema: api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /files
          pathType: Prefix
          backend:
            resource:
              apiGroup: example.net
              kind: Bucket
              name: media
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {namespace: shop, name: web}
    held: false
    labels: {pic.ingress.k8s.io/name: web, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-web}
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
      targets:
      - {ip: 127.0.0.1, port: 1, method: http, path: ^/files(/|$), pathMatchType: regex, priority: 114}
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: ResourceBackend
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/files]
