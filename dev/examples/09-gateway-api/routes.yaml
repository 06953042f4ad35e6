apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: public
  namespace: gateway-api
spec:
  gatewayClassName: example
  listeners:
    - name: http
      port: 80
      protocol: HTTP
      hostname: "*.example.com"
      allowedRoutes:
        kinds: [{kind: HTTPRoute}]
        namespaces:
          from: Selector
          selector:
            matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [gateway-api]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: filtering
  namespace: gateway-api
  annotations:
    pangolin.ingress.k8s.io/sso: "true"
spec:
  gatewayClassName: example
  listeners:
    - {name: http, port: 80, protocol: HTTP}
---
apiVersion: v1
kind: Service
metadata:
  name: filtering-proxy
  namespace: gateway-api
  labels:
    gateway.networking.k8s.io/gateway-name: filtering
spec:
  ports:
    - {port: 80}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: store
  namespace: gateway-api
spec:
  parentRefs: [{name: public, sectionName: http}]
  hostnames: [store.example.com]
  rules:
    - matches:
        - path: {type: PathPrefix, value: /cart}
        - path: {type: Exact, value: /}
        - path: {type: RegularExpression, value: "/item/[0-9]+"}
      backendRefs: [{name: web, port: 80, weight: 1}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: beta
  namespace: gateway-api
spec:
  parentRefs: [{name: public}]
  hostnames: [beta.example.com]
  rules:
    - matches:
        - headers: [{name: X-Tester, value: "yes"}]
      backendRefs: [{name: web, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: reports
  namespace: gateway-api
spec:
  parentRefs: [{name: filtering}]
  hostnames: [reports.example.com]
  rules:
    - matches:
        - {method: GET, path: {value: /v1}}
      filters:
        - type: URLRewrite
          urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}
        - type: RequestHeaderModifier
          requestHeaderModifier: {set: [{name: X-Version, value: "1"}]}
      backendRefs: [{name: web, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: elsewhere
  namespace: gateway-api
spec:
  parentRefs: [{name: public}]
  hostnames: [store.example.org]
  rules:
    - backendRefs: [{name: web, port: 80}]
