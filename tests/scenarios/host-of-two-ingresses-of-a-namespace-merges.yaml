what: Two Ingresses of one namespace with the same host become one resource, with the paths of the oldest
  one first.
area: merging
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: aaa
    namespace: shop
    uid: uid-aaa
    creationTimestamp: '2025-02-01T00:00:00Z'
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /young
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /both
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: zzz
    namespace: shop
    uid: uid-zzz
    creationTimestamp: '2025-01-01T00:00:00Z'
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /old
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /both
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-zzz-7b620d56
    owners:
    - {namespace: shop, name: zzz}
    - {namespace: shop, name: aaa}
    held: false
    labels:
      pic.ingress.k8s.io/name: zzz
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-zzz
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
        path: ^/young(/|$)
        pathMatchType: regex
        priority: 114
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/both(/|$)
        pathMatchType: regex
        priority: 112
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/old(/|$)
        pathMatchType: regex
        priority: 110
  records: []
  notices:
  - level: Warning
    reason: DuplicatePath
    object: {kind: Ingress, namespace: shop, name: aaa}
    host: a.example.net
    mentions: [/both]
