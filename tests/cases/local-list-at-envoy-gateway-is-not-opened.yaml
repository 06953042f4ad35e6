what: A Gateway sees only the tunnel, whose address is local. So a route that admits only local addresses is not exposed through it.
source: https://github.com/envoyproxy/gateway/issues/3971
settings:
  targets: pangolin-api
  tenants: one
  foreignProtection: hold
  sources:
  - httproute
  gateways:
  - gateway: edge/public
    target: gateway
manifests: |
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
  apiVersion: v1
  kind: Service
  metadata:
    name: proxy
    namespace: edge
    labels:
      gateway.networking.k8s.io/gateway-name: public
  spec:
    ports:
    - name: https
      port: 443
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata:
    name: public
    namespace: edge
  spec:
    gatewayClassName: envoy
    listeners:
    - name: https
      port: 443
      protocol: HTTPS
      allowedRoutes:
        namespaces:
          from: All
      tls:
        certificateRefs:
        - name: wildcard
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata:
    name: metrics
    namespace: apps
  spec:
    parentRefs:
    - name: public
      namespace: edge
    hostnames:
    - metrics.example.com
    rules:
    - backendRefs:
      - name: web
        port: 80
  ---
  apiVersion: gateway.envoyproxy.io/v1alpha1
  kind: SecurityPolicy
  metadata:
    name: lan
    namespace: apps
  spec:
    targetRefs:
    - group: gateway.networking.k8s.io
      kind: HTTPRoute
      name: metrics
    authorization:
      defaultAction: Deny
      rules:
      - action: Allow
        principal:
          clientCIDRs:
          - 10.0.0.0/8
          - 192.168.0.0/16
expect:
  resources: {}
  notices:
  - reason: AllowListBypassed
    level: Warning
