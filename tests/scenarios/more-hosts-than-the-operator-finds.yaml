what: More PangolinResources than the operator can find in Pangolin are reported once.
area: hosts
settings: {operatorLimit: 1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: app.lab.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: app.lib.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  spec: {organizationRef: {name: acme}}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinOrganization
  metadata: {name: acme, namespace: shop}
  spec: {}
  status:
    domains:
    - {baseDomain: example.net, verified: true}
    - {baseDomain: lab.example.net, domainId: domain2, verified: true}
    - {baseDomain: b.example.net, verified: true}
    - {baseDomain: app.lib.example.net, domainId: domain3, verified: false}
plan:
  version: 1
  resources:
  - host: app.lab.example.net
    namespace: shop
    name: pic-shop-web-f3c6d5da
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
      name: app.lab.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: lab.example.net
        domainId: domain2
        subdomain: app
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: app.lib.example.net
    namespace: shop
    name: pic-shop-web-b492f12f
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
      name: app.lib.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: app.lib
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: TooManyHosts
    object: {kind: Setting, namespace: '', name: operatorLimit}
    host: null
    mentions: [1]

