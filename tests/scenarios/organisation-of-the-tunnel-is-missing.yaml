what: A new host is not exposed if the organisation of its tunnel does not exist. A tunnel that names
  no organisation needs none.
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
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: b
    namespace: shop
    uid: uid-b
    annotations: {pangolin.ingress.k8s.io/tunnel-name: free}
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
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  spec: {organizationRef: {name: acme, namespace: net}}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: free, namespace: shop}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinOrganization
  metadata: {name: other, namespace: shop}
  spec: {}
  status: {domains: []}
plan:
  version: 1
  resources:
  - host: b.example.net
    namespace: shop
    name: pic-shop-b-770d25e5
    owners:
    - {namespace: shop, name: b}
    held: false
    labels:
      pic.ingress.k8s.io/name: b
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-b
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef: {name: free}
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
    reason: OrganizationNotFound
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
