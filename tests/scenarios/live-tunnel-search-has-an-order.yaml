what: A name is looked for in tunnelNamespace, then in tunnelNamespaces in their order, and last in the
  namespace of the Ingress if "." is listed. No other tunnel counts, even the only one of its name.
area: tunnels
settings: {tunnelNamespace: net, tunnelNamespaces: [., net-b, net-a]}
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: a
    namespace: shop
    uid: uid-a
    annotations: {pangolin.ingress.k8s.io/tunnel-name: first}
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
    annotations: {pangolin.ingress.k8s.io/tunnel-name: second}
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
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: c
    namespace: shop
    uid: uid-c
    annotations: {pangolin.ingress.k8s.io/tunnel-name: own}
  spec:
    ingressClassName: pangolin
    rules:
    - host: c.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: d
    namespace: shop
    uid: uid-d
    annotations: {pangolin.ingress.k8s.io/tunnel-name: only}
  spec:
    ingressClassName: pangolin
    rules:
    - host: d.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: e
    namespace: shop
    uid: uid-e
    annotations: {pangolin.ingress.k8s.io/tunnel-name: shop/own}
  spec:
    ingressClassName: pangolin
    rules:
    - host: e.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: f
    namespace: shop
    uid: uid-f
    annotations: {pangolin.ingress.k8s.io/tunnel-name: evil/only}
  spec:
    ingressClassName: pangolin
    rules:
    - host: f.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: first, namespace: net}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: first, namespace: net-a}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: first, namespace: net-b}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: first, namespace: shop}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: second, namespace: net-a}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: second, namespace: net-b}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: second, namespace: shop}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: own, namespace: shop}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: own, namespace: evil}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: only, namespace: evil}
  spec: {}
  status: {status: Ready}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-a-ccbfa294
    owners:
    - {namespace: shop, name: a}
    held: false
    labels:
      pic.ingress.k8s.io/name: a
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-a
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: first, namespace: net}
      httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: b.example.net
    namespace: shop
    name: pic-shop-b-770d25e5
    owners:
    - {namespace: shop, name: b}
    held: false
    labels:
      pic.ingress.k8s.io/name: b
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-b
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef: {name: second, namespace: net-b}
      httpConfig: {domainName: example.net, subdomain: b, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: c.example.net
    namespace: shop
    name: pic-shop-c-c0ea45a6
    owners:
    - {namespace: shop, name: c}
    held: false
    labels:
      pic.ingress.k8s.io/name: c
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-c
    spec:
      enabled: true
      name: c.example.net
      protocol: http
      tunnelRef: {name: own, namespace: shop}
      httpConfig: {domainName: example.net, subdomain: c, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: e.example.net
    namespace: shop
    name: pic-shop-e-7d8c4bbd
    owners:
    - {namespace: shop, name: e}
    held: false
    labels:
      pic.ingress.k8s.io/name: e
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-e
    spec:
      enabled: true
      name: e.example.net
      protocol: http
      tunnelRef: {name: own, namespace: shop}
      httpConfig: {domainName: example.net, subdomain: e, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: d}
    host: null
    hosts: [d.example.net]
    mentions: [net-b, net-a]
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: f}
    host: null
    hosts: [f.example.net]
    mentions: [evil/only, 'pic:tunnelNamespaces']
