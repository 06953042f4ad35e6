what: The status of a tunnel and of an organisation comes from the live object.
area: files
settings: {tunnelNamespaces: .}
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: x.y.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  spec: {organizationRef: {name: none}}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinOrganization
  metadata: {name: acme, namespace: shop}
  spec: {}
  status: {domains: [{baseDomain: y.example.net, verified: true}]}
manifests: |
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  spec: {organizationRef: {name: acme}}
  status: {status: Broken}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinOrganization
  metadata: {name: acme, namespace: shop}
  spec: {}
  status: {domains: [{baseDomain: other.net, verified: true}]}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinOrganization
  metadata: 3
  spec: {}
  status: {domains: []}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80}]}
plan:
  version: 1
  resources:
  - host: x.y.example.net
    namespace: shop
    name: pic-shop-web-d7669834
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
      name: x.y.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: y.example.net
        subdomain: x
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: InvalidObject
    object: {kind: PangolinOrganization, namespace: default, name: ''}
    host: null
