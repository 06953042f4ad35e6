what: A route that only newt-sidecar gives a login is refused, with a warning that names the annotation.
source: https://github.com/home-operations/newt-sidecar
settings:
  targets: pangolin-api
  sources:
  - ingress
  - httproute
  gateways:
  - edge/public
manifests: |
  apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata:
    name: public
    namespace: edge
  spec:
    gatewayClassName: envoy
    listeners:
    - name: http
      protocol: HTTP
      port: 80
      allowedRoutes:
        namespaces:
          from: All
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: web
    namespace: apps
  spec:
    ports:
    - name: http
      port: 80
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata:
    name: wiki
    namespace: apps
    annotations:
      newt-sidecar/auth-sso: 'true'
  spec:
    parentRefs:
    - name: public
      namespace: edge
    hostnames:
    - wiki.example.com
    rules:
    - backendRefs:
      - name: web
        port: 80
expect:
  resources: {}
  notices:
  - reason: ForeignProtection
    object: apps/wiki
    mentions: newt-sidecar/auth-sso
