what: A host that cannot be public is refused with a reason. The other hosts of the Ingress are exposed.
area: hosts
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
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: '*.example.net'
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: a.*.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: 192.0.2.7
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: 2001:db8::7
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: a.example.net:8080
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc.cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc.cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc.cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: d..example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: -e.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: f-.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: ${TENANT}.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: lonely
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: g_h.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: i j.example.net
      http:
        paths:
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
  records: []
  notices:
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: ${TENANT}.example.net
    mentions: ['${TENANT}']
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: '*.example.net'
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: -e.example.net
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: 192.0.2.7
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: 2001:db8::7
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.*.example.net
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net:8080
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb.example.net
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc.cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc.cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc.cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc.example.n
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: d..example.net
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: f-.example.net
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: g_h.example.net
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: i j.example.net
    mentions: [j.example.net]
  - level: Warning
    reason: InvalidHost
    object: {kind: Ingress, namespace: shop, name: web}
    host: lonely
