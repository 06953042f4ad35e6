what: As for hosts, a headless Service is reached at its targetPort, and ExternalName is refused.
area: ports
settings: {targets: [pangolin-api], portPolicy: {shop: ['tcp:1-9']}}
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
      pangolin.ingress.k8s.io/tcp-ports: "1:sql"
  spec: {clusterIP: None, ports: [{name: sql, port: 5432, targetPort: 6432, appProtocol: grpc}]}
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: out
    namespace: shop
    uid: uid-out
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "2:22"
  spec: {type: ExternalName, externalName: example.org, ports: []}
plan:
  version: 1
  resources:
  - host: tcp:1
    namespace: shop
    name: pic-shop-db-c66061d5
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
      name: tcp:1
      protocol: tcp
      tunnelRef:
        name: default
      httpConfig:
        sso: false
        blockAccess: false
      targets:
      - ip: db.shop.svc.cluster.local
        port: 6432
  records: []
  notices:
  - level: Warning
    reason: ExternalNameRefused
    object:
      kind: Service
      namespace: shop
      name: out
    host: tcp:2
    mentions: ['pic:allowExternalName']
