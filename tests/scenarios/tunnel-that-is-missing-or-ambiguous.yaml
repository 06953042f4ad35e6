what: A new host is not declared if its tunnel does not exist, or exists twice in other namespaces.
area: tunnels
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
  metadata:
    name: b
    namespace: shop
    uid: uid-b
    annotations: {pangolin.ingress.k8s.io/tunnel-name: gone}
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
  metadata: {name: default, namespace: net-b}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: net-a}
  spec: {}
  status: {status: Ready}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: b}
    host: null
    hosts: [b.example.net]
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: ['pic:tunnelNamespace', 'pic:tunnelNamespaces']
