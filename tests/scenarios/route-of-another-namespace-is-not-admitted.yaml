what: A listener admits only its own namespace, unless it says otherwise.
area: routes
settings:
  sources: [ingress, httproute]
  gateways: [edge/public]
manifests: |
  apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata: {namespace: edge, name: public}
  spec:
    gatewayClassName: any
    listeners:
    - {name: http, port: 80, protocol: HTTP}
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata: {namespace: apps, name: web}
  spec:
    parentRefs:
    - {namespace: edge, name: public}
    hostnames: [app.example.com]
    rules:
    - matches:
      - path: {type: PathPrefix, value: /}
      backendRefs:
      - {name: web, port: 80}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: RouteNotAttached
    object: {kind: HTTPRoute, namespace: apps, name: web}
    host: null
    hosts: [app.example.com]
    mentions: [edge/public]
