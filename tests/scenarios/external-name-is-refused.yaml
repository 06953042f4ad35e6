what: An ExternalName Service is refused, because it could expose any address. The other paths are exposed.
area: backends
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
          backend: {service: {name: ext, port: {number: 80}}}
        - path: /web
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: ext, port: {number: 80}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80}]}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: ext, namespace: shop}
  spec:
    type: ExternalName
    externalName: Api.Example.org
    ports:
    - {port: 443}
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
        path: ^/web(/|$)
        pathMatchType: regex
        priority: 110
  records: []
  notices:
  - level: Warning
    reason: ExternalNameRefused
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: ['pic:allowExternalName']
  - level: Warning
    reason: ExternalNameRefused
    object: {kind: Ingress, namespace: shop, name: web}
    host: b.example.net
    mentions: ['pic:allowExternalName']
