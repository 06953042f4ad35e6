what: A host that is led to a listener which has only a redirect to HTTPS for it would loop, so a warning is given.
source: https://github.com/homeassistant-apps/app-cloudflared/issues/574
settings:
  sources: httproute
  gateways:
  - gateway: edge/public
    target: gateway
    service: proxy:80
manifests: |
  apiVersion: gateway.networking.k8s.io/v1
  kind: Gateway
  metadata:
    name: public
    namespace: edge
  spec:
    gatewayClassName: any
    listeners:
    - name: http
      port: 80
      protocol: HTTP
      allowedRoutes:
        namespaces:
          from: Same
    - name: https
      port: 443
      protocol: HTTPS
      allowedRoutes:
        namespaces:
          from: All
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata:
    name: web
    namespace: apps
  spec:
    parentRefs:
    - name: public
      namespace: edge
    hostnames:
    - app.example.com
    rules:
    - backendRefs:
      - name: web
        port: 80
  ---
  apiVersion: gateway.networking.k8s.io/v1
  kind: HTTPRoute
  metadata:
    name: upgrade
    namespace: edge
  spec:
    parentRefs:
    - name: public
      namespace: edge
      sectionName: http
    rules:
    - filters:
      - type: RequestRedirect
        requestRedirect:
          scheme: https
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: proxy
    namespace: edge
  spec:
    ports:
    - port: 80
      name: http
expect:
  only: false
  notices:
  - level: Warning
    mentions: ['pic:gateways', http]
