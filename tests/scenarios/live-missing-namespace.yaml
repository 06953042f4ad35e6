what: A namespace of pic:namespaces that the cluster does not have is a warning.
area: selection
stack: prod
settings:
  namespaces: [shop, shpo]
live: |
  apiVersion: v1
  kind: Namespace
  metadata: {name: shop}
  ---
  apiVersion: v1
  kind: Namespace
  metadata: {name: shpo}
  status: {phase: NotFound}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: NamespaceNotFound
    object:
      kind: Namespace
      namespace: ''
      name: shpo
    host: null
    mentions: ['pic:namespaces']
