what: NGINX Gateway Fabric has nginx in its name, but pic cannot read its policies, so a strict stack waits.
source: https://github.com/nginx/nginx-gateway-fabric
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
  spec: {controllerName: gateway.nginx.org/nginx-gateway-controller}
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
  apiVersion: gateway.nginx.org/v1alpha1
  kind: AccessPolicy
  metadata: {namespace: apps, name: lan-only}
  spec:
    targetRefs:
    - {group: gateway.networking.k8s.io, kind: HTTPRoute, name: web}
    action: Allow
    rules:
    - name: lan
      source:
        type: IPAddress
        ipAddress: {address: 10.0.0.0/8}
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
