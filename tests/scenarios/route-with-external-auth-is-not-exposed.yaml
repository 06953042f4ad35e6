what: A host is never exposed without one of its rules.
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
    - name: http
      port: 80
      protocol: HTTP
      allowedRoutes:
        namespaces: {from: All}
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
    - matches:
      - path: {type: PathPrefix, value: /admin}
      backendRefs:
      - {name: web, port: 80}
      filters:
      - type: ExternalAuth
        externalAuth: {}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: ForeignProtection
    object: {kind: HTTPRoute, namespace: apps, name: web}
    host: app.example.com
    mentions: [ExternalAuth]
