what: A slash and a star at the end mean a Prefix. Any other pattern is plain text, with a warning.
area: paths
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: '/api/*'
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
        - path: '/old/*'
          backend: {service: {name: web, port: {number: 80}}}
        - path: '/x/*'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: '/y/*'
          pathType: Exact
          backend: {service: {name: web, port: {number: 80}}}
        - path: '/v[0-9]/*'
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
        - path: '/g(/|$)(.*)'
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
        - path: '/plain.txt'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: b.example.net
      http:
        paths:
        - path: '/*'
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
    - host: c.example.net
      http:
        paths:
        - path: '/z'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: '/z/*'
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: regex
    namespace: shop
    uid: uid-regex
    annotations:
      pangolin.ingress.k8s.io/path-regex: "true"
  spec:
    ingressClassName: pangolin
    rules:
    - host: d.example.net
      http:
        paths:
        - path: '/v[0-9]+'
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
        - path: '/w+'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - namespace: shop
      name: web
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
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: a
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/g\(/\|\$\)\(\.\*\)(/|$)
        pathMatchType: regex
        priority: 124
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/plain\.txt(/|$)
        pathMatchType: regex
        priority: 122
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/v\[0-9\]/\*(/|$)
        pathMatchType: regex
        priority: 120
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: /y/*
        pathMatchType: exact
        priority: 111
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/api(/|$)
        pathMatchType: regex
        priority: 110
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/old(/|$)
        pathMatchType: regex
        priority: 110
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/x/\*(/|$)
        pathMatchType: regex
        priority: 110
  - host: b.example.net
    namespace: shop
    name: pic-shop-web-9ae7c585
    owners:
    - namespace: shop
      name: web
    held: false
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: b
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: c.example.net
    namespace: shop
    name: pic-shop-web-f20bba9f
    owners:
    - namespace: shop
      name: web
    held: false
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-web
    spec:
      enabled: true
      name: c.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: c
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/z(/|$)
        pathMatchType: regex
        priority: 106
  - host: d.example.net
    namespace: shop
    name: pic-shop-regex-18dd0cc6
    owners:
    - namespace: shop
      name: regex
    held: false
    labels:
      pic.ingress.k8s.io/name: regex
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-regex
    spec:
      enabled: true
      name: d.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: d
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/v[0-9]+
        pathMatchType: regex
        priority: 118
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/w\+(/|$)
        pathMatchType: regex
        priority: 108
  records: []
  notices:
  - level: Warning
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: regex}
    host: d.example.net
    mentions: [/w+, pangolin.ingress.k8s.io/path-regex]
  - level: Normal
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/api/*]
  - level: Warning
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/g, /|$, pangolin.ingress.k8s.io/path-regex]
  - level: Normal
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/old/*]
  - level: Warning
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: ['/v[0-9]/*', pangolin.ingress.k8s.io/path-regex]
  - level: Warning
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/x/*, write /x with]
  - level: Warning
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [/y/*, write /y with]
  - level: Normal
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: web}
    host: b.example.net
  - level: Warning
    reason: DuplicatePath
    object: {kind: Ingress, namespace: shop, name: web}
    host: c.example.net
    mentions: [/z/*]
  - level: Normal
    reason: PathPattern
    object: {kind: Ingress, namespace: shop, name: web}
    host: c.example.net
    mentions: [/z/*]
