what: The register marks each Ingress that asks for a host behind a controller, so that pic can tell later that one
  no longer asks.
area: register
stack: prod
settings:
  registerNamespace: pic
  stackId: 0a0a0a0a
  tunnelNamespaces: .
  hostPolicy: {shop: [a.example.net]}
  controllers: [{class: nginx, service: 'edge/proxy:80'}]
now: '2025-01-01T12:00:00Z'
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-shop-web
    creationTimestamp: '2024-01-01T00:00:00Z'
    annotations: {pangolin.ingress.k8s.io/enabled: 'true'}
  spec:
    ingressClassName: nginx
    rules:
    - host: a.example.net
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{name: http, port: 80}]}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: proxy, namespace: edge}
  spec: {ports: [{name: http, port: 80}]}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  status: {status: Ready}
deployed:
  status: {a.example.net: ready}
  register:
    a.example.net: {proxy: {address: 'proxy.edge.svc.cluster.local:80', public: 45d2371e, sources: 45d2371e, backends: 37002ab0}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {namespace: shop, name: web}
    held: false
    labels: {pic.ingress.k8s.io/name: web, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.prod,
      pic.ingress.k8s.io/stack-id: 0a0a0a0a, pic.ingress.k8s.io/uid: uid-shop-web}
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
      targets:
      - {ip: proxy.edge.svc.cluster.local, port: 80, method: http}
  records: []
  notices: []
