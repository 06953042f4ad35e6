what: >-
  Where pic changes Pangolin itself, a tunnel is a site, which files do not know. A base domain can be
  a host, HTTP/2 without TLS is forwarded, and a tunnel in a namespace is refused.
area: tunnels
schema: api
settings: {targets: [pangolin-api], defaultTunnel: home, domains: [example.net]}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: placed
    namespace: shop
    uid: uid-placed
    annotations: {pangolin.ingress.k8s.io/tunnel-name: pangolin/home}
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
  - host: example.net
    namespace: shop
    name: pic-shop-web-e426f4ab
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
      name: example.net
      protocol: http
      tunnelRef:
        name: home
      httpConfig:
        domainName: example.net
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: h2c
  records: []
  notices:
  - level: Warning
    reason: TunnelNotFound
    object:
      kind: Ingress
      namespace: shop
      name: placed
    host: null
    hosts:
    - b.example.net
    mentions: [pangolin/home]
