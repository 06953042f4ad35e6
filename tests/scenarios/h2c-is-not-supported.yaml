what: A port that speaks h2c is refused, unless the annotation names another scheme.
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
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: told
    namespace: shop
    uid: uid-told
    annotations: {pangolin.ingress.k8s.io/backend-scheme: http}
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80, appProtocol: kubernetes.io/h2c}]}
plan:
  version: 1
  resources:
  - host: b.example.net
    namespace: shop
    name: pic-shop-told-06aad776
    owners:
    - {namespace: shop, name: told}
    held: false
    labels:
      pic.ingress.k8s.io/name: told
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-told
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: b
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: UnsupportedProtocol
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [80, kubernetes.io/h2c, backend-scheme]
