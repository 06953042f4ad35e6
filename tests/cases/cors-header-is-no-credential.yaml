what: A route with the headers of CORS is exposed, although one of their names has the word credentials.
source: https://github.com/nginx/kubernetes-ingress/issues/7089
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
    name: api
    namespace: apps
  spec:
    parentRefs:
    - name: public
      namespace: edge
    hostnames:
    - api.example.com
    rules:
    - backendRefs:
      - name: web
        port: 80
      filters:
      - type: ResponseHeaderModifier
        responseHeaderModifier:
          set:
          - name: Access-Control-Allow-Credentials
            value: 'true'
          - name: Access-Control-Allow-Origin
            value: https://app.example.com
expect:
  resources:
    api.example.com:
      held: false
  noNotices:
  - RouteUnsupported
