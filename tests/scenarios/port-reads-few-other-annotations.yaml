what: Of the other annotations, enabled and tunnel-name count. A port gets no health check.
area: ports
settings: {foreignProtection: warn, targets: [pangolin-api], portPolicy: {shop: ['tcp:15432']}}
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
      pangolin.ingress.k8s.io/tcp-ports: "15432:5432"
      pangolin.ingress.k8s.io/tunnel-name: "b, a"
      pangolin.ingress.k8s.io/sticky-session: "true"
      pangolin.ingress.k8s.io/udp-port: "53"
  spec: {ports: [{name: sql, port: 5432}, {name: ssh, port: 22}]}
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: idle
    namespace: shop
    uid: uid-idle
    creationTimestamp: "2020-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "15432:5432"
      pangolin.ingress.k8s.io/enabled: "false"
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
        name: a,b
      httpConfig:
        sso: false
        blockAccess: false
      targets:
      - ip: db.shop.svc.cluster.local
        port: 5432
  records: []
  notices:
  - level: Warning
    reason: TargetCannot
    object:
      kind: Service
      namespace: shop
      name: db
    host: null
    hosts:
    - tcp:15432
    mentions: [sticky-session]
  - level: Warning
    reason: UnknownAnnotation
    object:
      kind: Service
      namespace: shop
      name: db
    host: null
    hosts:
    - tcp:15432
    mentions: [pangolin.ingress.k8s.io/udp-port]
