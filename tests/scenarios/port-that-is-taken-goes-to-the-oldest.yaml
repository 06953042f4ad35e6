what: Of several Services, in one namespace or in two, only the oldest gets a port.
area: ports
settings: {targets: [pangolin-api], portPolicy: {shop: ['tcp:15432'], team: ['tcp:15432']}}
schema: api
manifests: |
  apiVersion: v1
  kind: Service
  metadata:
    name: db
    namespace: shop
    uid: uid-db
    creationTimestamp: "2020-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "15432:5432"
  spec: {ports: [{name: sql, port: 5432}, {name: ssh, port: 22}]}
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: copy
    namespace: shop
    uid: uid-copy
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "15432:5432"
  spec: {ports: [{name: sql, port: 5432}, {name: ssh, port: 22}]}
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: sql
    namespace: team
    uid: uid-sql
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "15432:5432"
  spec: {ports: [{name: sql, port: 5432}, {name: ssh, port: 22}]}
plan:
  version: 1
  resources:
  - host: tcp:15432
    namespace: shop
    name: pic-shop-db-5427a6af
    owners:
    - kind: Service
      namespace: shop
      name: db
    held: false
    labels:
      pic.ingress.k8s.io/kind: Service
      pic.ingress.k8s.io/name: db
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-db
    spec:
      enabled: true
      name: tcp:15432
      protocol: tcp
      tunnelRef:
        name: default
      httpConfig:
        sso: false
        blockAccess: false
      targets:
      - ip: db.shop.svc.cluster.local
        port: 5432
  records: []
  notices:
  - level: Warning
    reason: HostConflict
    object:
      kind: Service
      namespace: shop
      name: copy
    host: tcp:15432
  - level: Warning
    reason: HostConflict
    object:
      kind: Service
      namespace: team
      name: sql
    host: tcp:15432
