what: A path that the proxy would misread, or that would change its rule, refuses its new host.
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
  resources: []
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
    mentions: ["/\xE9"]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
