what: The hosts of a tunnel that is not ready are declared, with a Normal notice.
area: tunnels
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
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: c
    namespace: shop
    uid: uid-c
    annotations: {pangolin.ingress.k8s.io/tunnel-name: new}
  spec:
    ingressClassName: pangolin
    rules:
    - host: c.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  spec: {}
  status: {status: Creating}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: new, namespace: shop}
  spec: {}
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
  - host: b.example.net
    namespace: shop
    name: pic-shop-web-9ae7c585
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
  - host: c.example.net
    namespace: shop
    name: pic-shop-c-c0ea45a6
    owners:
    - {namespace: shop, name: c}
    held: false
    labels:
      pic.ingress.k8s.io/name: c
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-c
    spec:
      enabled: true
      name: c.example.net
      protocol: http
      tunnelRef: {name: new}
      httpConfig:
        domainName: example.net
        subdomain: c
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Normal
    reason: TunnelNotReady
    object: {kind: Ingress, namespace: shop, name: c}
    host: null
    hosts: [c.example.net]
  - level: Normal
    reason: TunnelNotReady
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net, b.example.net]
