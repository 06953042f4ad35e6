what: With the operator, a port is a warning.
area: ports
settings: {portPolicy: {shop: ['tcp:15432']}}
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
  spec: {ports: [{name: sql, port: 5432}, {name: ssh, port: 22}]}
plan:
  version: 1
  resources: []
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
