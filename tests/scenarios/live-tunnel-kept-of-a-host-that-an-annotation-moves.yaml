what: Without tunnelNamespace, a host that an annotation moves keeps its tunnel too. The organisation of
  that tunnel decides the base domain. Another host of the same namespace does not get the tunnel.
area: tunnels
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pangolin.ingress.k8s.io/tunnel-name: acme, pangolin.ingress.k8s.io/subdomain: app}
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
    name: new
    namespace: shop
    uid: uid-new
    annotations: {pangolin.ingress.k8s.io/tunnel-name: acme, pangolin.ingress.k8s.io/subdomain: own}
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
  metadata: {name: acme, namespace: net}
  spec: {organizationRef: {name: acme}}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinOrganization
  metadata: {name: acme, namespace: net}
  spec: {}
  status: {domains: [{baseDomain: lab.example.net, verified: true}]}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-web-1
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
    tunnelRef: {name: acme, namespace: net}
    httpConfig: {domainName: lab.example.net, subdomain: app, sso: false, blockAccess: false}
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources:
  - host: app.lab.example.net
    namespace: shop
    name: pic-shop-web-1
    owners:
    - {namespace: shop, name: web}
    held: false
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-web
    spec:
      enabled: true
      name: app.lab.example.net
      protocol: http
      tunnelRef: {name: acme, namespace: net}
      httpConfig: {domainName: lab.example.net, subdomain: app, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: new}
    host: null
    hosts: [y.lab.example.net]
    mentions: ['pic:tunnelNamespace', --tunnel-namespace, 'pic:tunnelNamespaces']
