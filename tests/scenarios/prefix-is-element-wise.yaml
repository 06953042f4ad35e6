what: A Prefix matches whole path elements. A trailing slash does not matter, and special characters
  of regular expressions are quoted.
area: paths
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
        - path: /foo/
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /a.b+c(d)[e]{f}^g$h|i*j\k-l~m%20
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
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: a
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/a\.b\+c\(d\)\[e\]\{f\}\^g\$h\|i\*j\\k-l~m%20(/|$)
        pathMatchType: regex
        priority: 166
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/foo(/|$)
        pathMatchType: regex
        priority: 110
  records: []
  notices:
  - level: Warning
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a.b+c, '[e]{f}^g$h|i*j\k-l~m%20']
