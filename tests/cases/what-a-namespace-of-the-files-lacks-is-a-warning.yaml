what: Files that create a namespace most likely have all of it. What they lack there is a warning, and the host is planned.
source: written for this case
args: []
settings:
  targets: pangolin
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: prod
    annotations:
      pangolin.ingress.k8s.io/tunnel-name: edge
  spec:
    ingressClassName: pangolin
    rules:
      - host: app.example.com
        http:
          paths:
            - {path: /, pathType: Prefix, backend: {service: {name: wbe, port: {number: 80}}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: prod}
  spec:
    ports: [{name: http, port: 80}]
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: prod}
  status: {status: Ready}
  ---
  apiVersion: v1
  kind: Namespace
  metadata: {name: prod}
expect:
  resources:
    app.example.com:
      held: false
      spec:
        tunnelRef: {name: edge}
  notices:
    - {reason: NotInFiles, level: Normal}
    - {reason: BackendNotFound, level: Warning, object: prod/web, mentions: wbe}
    - {reason: TunnelNotFound, level: Warning, object: prod/web, mentions: edge}
