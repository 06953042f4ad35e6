what: A host that subdomain renames is held while the tunnel or its organisation leaves the base domain
  uncertain.
area: holding
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pangolin.ingress.k8s.io/subdomain: app}
  spec:
    ingressClassName: pangolin
    rules:
    - host: x.lab.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: b
    namespace: shop
    uid: uid-b
    annotations:
      pangolin.ingress.k8s.io/subdomain: own
      pangolin.ingress.k8s.io/tunnel-name: acme
  spec:
    ingressClassName: pangolin
    rules:
    - host: y.lab.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: acme, namespace: shop}
  spec: {organizationRef: {name: acme}}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinOrganization
  metadata: {name: acme, namespace: shop}
  spec: {}
  status: {domains: [{baseDomain: lab.example.net, verified: false}]}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-web-f3c6d5da
    namespace: shop
    uid: uid-of-web-object
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-web
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: web
      uid: uid-web
      controller: true
  spec:
    enabled: true
    name: app.lab.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig:
      domainName: lab.example.net
      subdomain: app
      sso: false
      blockAccess: false
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-b-1553f290
    namespace: shop
    uid: uid-of-b-object
    labels:
      pic.ingress.k8s.io/name: b
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-b
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: b
      uid: uid-b
      controller: true
  spec:
    enabled: true
    name: own.lab.example.net
    protocol: http
    tunnelRef: {name: acme}
    httpConfig:
      domainName: lab.example.net
      subdomain: own
      sso: false
      blockAccess: false
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources:
  - host: app.lab.example.net
    namespace: shop
    name: pic-shop-web-f3c6d5da
    owners:
    - {namespace: shop, name: web}
    held: true
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-web
    spec:
      enabled: true
      name: app.lab.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: lab.example.net
        subdomain: app
        sso: false
        blockAccess: false
      targets:
      - ip: old.shop.svc.cluster.local
        port: 80
        method: http
  - host: own.lab.example.net
    namespace: shop
    name: pic-shop-b-1553f290
    owners:
    - {namespace: shop, name: b}
    held: true
    labels:
      pic.ingress.k8s.io/name: b
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-b
    spec:
      enabled: true
      name: own.lab.example.net
      protocol: http
      tunnelRef: {name: acme}
      httpConfig:
        domainName: lab.example.net
        subdomain: own
        sso: false
        blockAccess: false
      targets:
      - ip: old.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: DomainNotVerified
    object: {kind: Ingress, namespace: shop, name: b}
    host: y.lab.example.net
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [x.lab.example.net]
    mentions: ['pic:tunnelNamespace']
