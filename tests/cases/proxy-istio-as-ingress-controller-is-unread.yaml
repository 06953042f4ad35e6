what: pic applies no AuthorizationPolicy to an Ingress, and warns about the proxy instead.
source: written for this case
settings:
  foreignProtection: warn
  hostPolicy:
    apps:
    - web.example.com
  controllers:
  - class: istio
    service: edge/istio:443
  targets: pangolin-api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata: {name: istio}
  spec: {controller: istio.io/ingress-controller}
  ---
  apiVersion: v1
  kind: Service
  metadata: {namespace: edge, name: istio}
  spec:
    ports:
    - {name: http, port: 80}
    - {name: https, port: 443}
  ---
  apiVersion: v1
  kind: Service
  metadata: {namespace: apps, name: web}
  spec:
    ports:
    - {port: 80}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    namespace: apps
    name: web
    annotations: {pangolin.ingress.k8s.io/enabled: 'true'}
  spec:
    ingressClassName: istio
    rules:
    - host: web.example.com
      http:
        paths:
        - path: /
          pathType: Prefix
          backend:
            service:
              name: web
              port: {number: 80}
    tls:
    - hosts: [web.example.com]
      secretName: web-tls
  ---
  apiVersion: security.istio.io/v1
  kind: AuthorizationPolicy
  metadata: {namespace: edge, name: lan-only}
  spec:
    selector:
      matchLabels: {istio: ingressgateway}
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
    - IngressClass istio
    - trusted
  noNotices:
  - ControllerLogin
