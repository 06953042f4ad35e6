what: A Service that asks for protection gets no port.
area: ports
settings: {targets: [pangolin-api], portPolicy: {shop: ['tcp:15432']}}
schema: api
manifests: |
  apiVersion: v1
  kind: Service
  metadata:
    name: a
    namespace: shop
    uid: uid-a
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "15432:5432"
      pangolin.ingress.k8s.io/sso: "true"
  spec: {ports: [{name: sql, port: 5432}, {name: ssh, port: 22}]}
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: b
    namespace: shop
    uid: uid-b
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "15432:5432"
      pangolin.ingress.k8s.io/password-secret-ref: "pw"
  spec: {ports: [{name: sql, port: 5432}, {name: ssh, port: 22}]}
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: c
    namespace: shop
    uid: uid-c
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "15432:5432"
      pangolin.ingress.k8s.io/visibility: "private"
  spec: {ports: [{name: sql, port: 5432}, {name: ssh, port: 22}]}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: ProtectionUnsupported
    object:
      kind: Service
      namespace: shop
      name: a
    host: null
    hosts:
    - tcp:15432
    mentions: [pangolin.ingress.k8s.io/sso]
  - level: Warning
    reason: ProtectionUnsupported
    object:
      kind: Service
      namespace: shop
      name: b
    host: null
    hosts:
    - tcp:15432
    mentions: [pangolin.ingress.k8s.io/password-secret-ref]
  - level: Warning
    reason: ProtectionUnsupported
    object:
      kind: Service
      namespace: shop
      name: c
    host: null
    hosts:
    - tcp:15432
    mentions: [pangolin.ingress.k8s.io/visibility]
