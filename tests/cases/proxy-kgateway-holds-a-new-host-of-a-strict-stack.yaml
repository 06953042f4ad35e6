what: With foreignProtection hold, a host behind kgateway is not exposed, since pic cannot read its TrafficPolicy.
source: https://github.com/kgateway-dev/kgateway
settings:
  hostPolicy:
    apps:
    - web.example.com
  sources: httproute
  gateways:
  - gateway: edge/gw
    target: gateway
    status: ignore
  targets: pangolin-api
  foreignProtection: hold
manifests: |
  apiVersion: gateway.networking.k8s.io/v1
  kind: GatewayClass
  metadata: {name: gc}
  spec: {controllerName: kgateway.dev/kgateway}
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata: {namespace: edge, name: gw}
  spec:
    gatewayClassName: gc
    listeners:
    - name: https
      port: 443
      protocol: HTTPS
      allowedRoutes:
        namespaces: {from: All}
  ---
  apiVersion: v1
  kind: Service
  metadata:
    namespace: edge
    name: gw
    labels: {gateway.networking.k8s.io/gateway-name: gw}
  spec:
    ports:
    - {name: https, port: 443}
  ---
  apiVersion: v1
  kind: Service
  metadata: {namespace: apps, name: web}
  spec:
    ports:
    - {port: 80}
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata: {namespace: apps, name: web}
  spec:
    parentRefs:
    - {name: gw, namespace: edge}
    hostnames: [web.example.com]
    rules:
    - backendRefs:
      - {name: web, port: 80}
  ---
  apiVersion: gateway.kgateway.dev/v1alpha1
  kind: TrafficPolicy
  metadata: {namespace: apps, name: lan-only}
  spec:
    targetRefs:
    - {group: gateway.networking.k8s.io, kind: HTTPRoute, name: web}
    acl:
      defaultAction: deny
      rules:
      - cidrs: [10.0.0.0/8]
        action: allow
expect:
  resources: {}
  notices:
  - reason: UnknownFilter
    level: Warning
    mentions:
    - GatewayClass gc
    - trusted
  noNotices:
  - ControllerLogin
