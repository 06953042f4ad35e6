what: A tunnel of another namespace is refused if the CRD has no tunnelRef.namespace.
area: tunnels
settings: {resourceSchema: target, tunnelNamespace: net}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: b, namespace: net, uid: uid-b}
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: net}
  spec: {}
  status: {status: Ready}
plan:
  version: 1
  resources:
  - host: b.example.net
    namespace: net
    name: pic-net-b-f95d8852
    owners:
    - {namespace: net, name: b}
    held: false
    labels:
      pic.ingress.k8s.io/name: b
      pic.ingress.k8s.io/namespace: net
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-b
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: b}
      target: {ip: web.net.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
