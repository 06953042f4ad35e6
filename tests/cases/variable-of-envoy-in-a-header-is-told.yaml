what: Pangolin sends a variable of Envoy in a header as text, so the plan warns and names the header.
source: https://github.com/envoyproxy/envoy/issues/31428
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
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: other
    namespace: apps
  spec:
    ingressClassName: pangolin
    rules:
    - host: other.example.com
      http:
        paths:
        - path: /
          pathType: Prefix
          backend:
            service:
              name: web
              port:
                number: 80
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata:
    name: git
    namespace: apps
  spec:
    parentRefs:
    - name: public
      namespace: edge
    hostnames:
    - git.example.com
    rules:
    - backendRefs:
      - name: web
        port: 80
      filters:
      - type: RequestHeaderModifier
        requestHeaderModifier:
          set:
          - name: X-Real-IP
            value: '%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%'
expect:
  resources:
    other.example.com:
      held: false
  only: false
  notices:
  - level: Warning
    object: apps/git
    mentions: X-Real-IP
