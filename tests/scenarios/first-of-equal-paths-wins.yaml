what: Of paths that are equal after translation the first one wins, even if its backend is broken.
area: paths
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
        - path: /foo
          pathType: Prefix
          backend: {service: {name: gone, port: {number: 80}}}
        - path: /foo/
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /foo
          backend: {service: {name: web, port: {number: 80}}}
        - path: /bar
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80}]}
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
      - {ip: web.shop.svc.cluster.local, port: 80, method: http, path: ^/bar(/|$), pathMatchType: regex,
        priority: 110}
      - {ip: 127.0.0.1, port: 1, method: http, path: ^/foo(/|$), pathMatchType: regex, priority: 110}
  records: []
  notices:
  - level: Warning
    reason: BackendNotFound
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/foo]
  - level: Warning
    reason: DuplicatePath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/foo]
  - level: Warning
    reason: DuplicatePath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/foo/]
