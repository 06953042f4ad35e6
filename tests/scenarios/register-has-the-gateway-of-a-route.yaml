what: The register names the Gateway through which a route asks for a host, so that a block on that Gateway can
  still close the host when the route is broken.
area: register
stack: prod
settings:
  registerNamespace: pic
  stackId: 0a0a0a0a
  tunnelNamespaces: .
  sources: [ingress, httproute]
  gateways: [edge/public]
now: '2025-01-01T12:00:00Z'
live: |
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata:
    name: web
    namespace: shop
    uid: uid-shop-web
    creationTimestamp: '2024-01-01T00:00:00Z'
  spec:
    parentRefs: [{name: public, namespace: edge}]
    hostnames: [a.example.net]
    rules:
    - matches: [{path: {type: PathPrefix, value: /}}]
      backendRefs: [{name: web, port: 80}]
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata: {name: public, namespace: edge, uid: uid-public}
  spec:
    gatewayClassName: example
    listeners:
    - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{name: http, port: 80}]}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  status: {status: Ready}
deployed:
  status: {a.example.net: ready}
  register:
    a.example.net: {namespace: shop, gateways: edge/public}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {kind: HTTPRoute, namespace: shop, name: web}
    held: false
    labels: {pic.ingress.k8s.io/kind: HTTPRoute, pic.ingress.k8s.io/name: web, pic.ingress.k8s.io/namespace: shop,
      pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/stack-id: 0a0a0a0a, pic.ingress.k8s.io/uid: uid-shop-web}
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices: []
