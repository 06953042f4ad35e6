what: A policy selects a label of pods that pic never reads. The warning about the proxy covers it.
source: https://istio.io/latest/docs/tasks/security/authorization/authz-ingress/
settings:
  foreignProtection: warn
  hostPolicy:
    apps:
    - web.example.com
  sources: httproute
  gateways:
  - gateway: edge/gw
    target: gateway
    status: ignore
  targets: pangolin-api
manifests: |
  apiVersion: gateway.networking.k8s.io/v1
  kind: GatewayClass
  metadata: {name: gc}
  spec: {controllerName: istio.io/gateway-controller}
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
    addresses:
    - {type: Hostname, value: gw.edge.svc.cluster.local}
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
  apiVersion: security.istio.io/v1
  kind: AuthorizationPolicy
  metadata: {namespace: edge, name: lan-only}
  spec:
    selector:
      matchLabels: {app: istio-ingressgateway}
    action: ALLOW
    rules:
    - from:
      - source:
          ipBlocks: [10.0.0.0/8]
expect:
  resources:
    web.example.com: {}
  notices:
  - reason: UnknownFilter
    level: Warning
    mentions:
    - GatewayClass gc
    - trusted
  noNotices:
  - ControllerLogin
