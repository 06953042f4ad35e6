what: A path that the proxy would misread, or that would change its rule, is refused. The other paths
  are exposed.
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
        - path: /ok
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /a`b
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /a b
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: "/a\tb"
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /é
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: foo
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /a//b
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /a?b
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /a#b
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /a%2Fb
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /a/../b
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /a`c
          pathType: Exact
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
        path: ^/ok(/|$)
        pathMatchType: regex
        priority: 108
  records: []
  notices:
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a#b]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a%2Fb]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a/../b]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a//b]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: ['/a?b']
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a`b]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/a`c]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/é]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
