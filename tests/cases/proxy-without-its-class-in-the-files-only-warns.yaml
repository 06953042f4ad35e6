what: The files lack the IngressClass, so only a run in the cluster can tell the proxy. A strict stack warns, and refuses nothing.
source: written for this case
settings:
  targets: pangolin-api
  tenants: one
  foreignProtection: hold
  controllers:
  - class: public
    service: edge/proxy:443
args: []
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    namespace: apps
    name: web
    annotations: {pangolin.ingress.k8s.io/enabled: 'true'}
  spec:
    ingressClassName: public
    rules:
    - host: web.example.com
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}
expect:
  resources:
    web.example.com: {}
  notices:
  - reason: UnknownFilter
    level: Warning
    mentions:
    - IngressClass public
