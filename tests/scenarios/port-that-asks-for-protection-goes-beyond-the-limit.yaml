what: Pangolin cannot protect a port. So a live port whose Service asks for a login is removed at once, whatever the
  limit on removals is.
area: ports
stack: prod
settings:
  registerNamespace: pic
  stackId: 0a0a0a0a
  targets: [pangolin-api]
  pangolinOrg: home
  defaultTunnel: home
  portPolicy: {shop: ['tcp:15432']}
  maxRemovals: 0
  maxRemovalRatio: 0
now: '2025-01-01T12:00:00Z'
live: |
  apiVersion: v1
  kind: Service
  metadata:
    name: db
    namespace: shop
    uid: uid-shop-db
    creationTimestamp: '2024-01-01T00:00:00Z'
    annotations: {pangolin.ingress.k8s.io/tcp-ports: '15432:5432', pangolin.ingress.k8s.io/sso: 'true'}
  spec: {ports: [{name: sql, port: 5432}]}
schema: api
deployed:
  before: |
    apiVersion: v1
    kind: Service
    metadata:
      name: db
      namespace: shop
      uid: uid-shop-db
      creationTimestamp: '2024-01-01T00:00:00Z'
      annotations: {pangolin.ingress.k8s.io/tcp-ports: '15432:5432'}
    spec: {ports: [{name: sql, port: 5432}]}
  status: {}
  register:
    tcp_15432: {goneBy: owner}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: ProtectionUnsupported
    object: {kind: Service, namespace: shop, name: db}
    host: null
    hosts: ['tcp:15432']
