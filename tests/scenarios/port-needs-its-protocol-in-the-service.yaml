what: The Service must have the port, and with this protocol.
area: ports
settings: {targets: [pangolin-api], portPolicy: {shop: ['tcp:1-9', 'udp:1-9']}}
schema: api
manifests: |
  apiVersion: v1
  kind: Service
  metadata:
    name: db
    namespace: shop
    uid: uid-db
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "1:80, 2:dns, 3:0"
      pangolin.ingress.k8s.io/udp-ports: "4:sql"
  spec: {ports: [{name: sql, port: 5432}, {name: dns, port: 53, protocol: UDP}]}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: BackendInvalid
    object:
      kind: Service
      namespace: shop
      name: db
    host: tcp:1
    mentions: [80, 5432]
  - level: Warning
    reason: BackendInvalid
    object:
      kind: Service
      namespace: shop
      name: db
    host: tcp:2
  - level: Warning
    reason: BackendInvalid
    object:
      kind: Service
      namespace: shop
      name: db
    host: tcp:3
    mentions: ['0', 5432]
  - level: Warning
    reason: BackendInvalid
    object:
      kind: Service
      namespace: shop
      name: db
    host: udp:4
