what: A route whose Gateway is not in partial files is planned, and its SecurityPolicy is named.
source: written for this case
settings: {sources: httproute, gateways: edge/public, foreignProtection: warn}
args: []
manifests: |
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata: {name: web, namespace: apps}
  spec:
    parentRefs: [{name: public, namespace: edge, sectionName: https}]
    hostnames: [app.example.com]
    rules: [{backendRefs: [{name: web, port: 80}]}]
  ---
  apiVersion: gateway.envoyproxy.io/v1alpha1
  kind: SecurityPolicy
  metadata: {name: login, namespace: apps}
  spec:
    targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: web}]
    basicAuth: {users: {name: users}}
expect:
  resources:
    app.example.com: {held: false}
  notices:
  - {reason: NotInFiles, object: edge/public}
  - {reason: ForeignProtection, object: apps/web, mentions: SecurityPolicy apps/login}
