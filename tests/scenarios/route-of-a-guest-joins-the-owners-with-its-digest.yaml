what: The digest that pic offers to a guest at a Gateway's host makes its namespace a further owner.
area: routes
stack: prod
settings:
  registerNamespace: pic
  stackId: 0a0a0a0a
  tunnelNamespaces: .
  sources: [ingress, httproute]
  gateways: [{gateway: edge/public, target: gateway, service: 'edge/proxy:80'}]
  acknowledge: 3497eb19371a3bd8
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
  kind: HTTPRoute
  metadata:
    name: web
    namespace: zoo
    uid: uid-zoo-web
    creationTimestamp: '2024-01-01T00:00:00Z'
  spec:
    parentRefs: [{name: public, namespace: edge}]
    hostnames: [a.example.net]
    rules:
    - matches: [{path: {type: PathPrefix, value: /zoo}}]
      backendRefs: [{name: web, port: 80}]
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata: {name: public, namespace: edge, uid: uid-public}
  spec:
    gatewayClassName: envoy
    listeners:
    - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{name: http, port: 80}]}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: zoo}
  spec: {ports: [{name: http, port: 80}]}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: proxy, namespace: edge}
  spec: {ports: [{name: http, port: 80}]}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: edge}
  status: {status: Ready}
  ---
  apiVersion: v1
  kind: ConfigMap
  metadata:
    name: pic-prod-6
    namespace: pic
    labels: {pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/bucket: '6'}
  data:
    _bucket: '{"stack":"0a0a0a0a","serial":1}'
    a.example.net: '{"namespace":"edge","source":"Gateway/public","tunnel":"edge/default","tenants":"shop","since":"2024-01-01T00:00:00Z","serial":1}'
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: edge
    name: pic-edge-public-fb3cb014
    owners:
    - {kind: Gateway, namespace: edge, name: public}
    held: false
    labels: {pic.ingress.k8s.io/kind: Gateway, pic.ingress.k8s.io/name: public, pic.ingress.k8s.io/namespace: edge,
      pic.ingress.k8s.io/stack: pic.prod, pic.ingress.k8s.io/stack-id: 0a0a0a0a, pic.ingress.k8s.io/uid: uid-public}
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
