what: Without tunnelNamespace, a live host keeps the tunnel that it has, also while other fields of it change.
  A new host is held back, even if only one tunnel has the name, and so is a live host that changes to another name.
area: tunnels
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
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
    name: far
    namespace: shop
    uid: uid-far
    annotations: {pangolin.ingress.k8s.io/tunnel-name: far}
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
    name: new
    namespace: shop
    uid: uid-new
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
    name: other
    namespace: shop
    uid: uid-other
    annotations: {pangolin.ingress.k8s.io/tunnel-name: edge}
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
    name: gone
    namespace: shop
    uid: uid-gone
    annotations: {pangolin.ingress.k8s.io/tunnel-name: gone}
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
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: net}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: far, namespace: net}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: far, namespace: shop}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: edge, namespace: net}
  spec: {}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-web-6d208acc
    namespace: shop
    uid: uid-of-web-object
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-web
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: web
      uid: uid-web
      controller: true
  spec:
    enabled: true
    name: a.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-far-1
    namespace: shop
    uid: uid-of-far-object
    labels:
      pic.ingress.k8s.io/name: far
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-far
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: far
      uid: uid-far
      controller: true
  spec:
    enabled: true
    name: b.example.net
    protocol: http
    tunnelRef: {name: far, namespace: net}
    httpConfig: {domainName: example.net, subdomain: b, sso: false, blockAccess: false}
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-other-1
    namespace: shop
    uid: uid-of-other-object
    labels:
      pic.ingress.k8s.io/name: other
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-other
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: other
      uid: uid-other
      controller: true
  spec:
    enabled: true
    name: d.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.net, subdomain: d, sso: false, blockAccess: false}
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-gone-1
    namespace: shop
    uid: uid-of-gone-object
    labels:
      pic.ingress.k8s.io/name: gone
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-gone
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: gone
      uid: uid-gone
      controller: true
  spec:
    enabled: true
    name: e.example.net
    protocol: http
    tunnelRef: {name: gone, namespace: net}
    httpConfig: {domainName: example.net, subdomain: e, sso: false, blockAccess: false}
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {namespace: shop, name: web}
    held: false
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-web
    spec:
      enabled: true
      name: a.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: a, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: b.example.net
    namespace: shop
    name: pic-shop-far-1
    owners:
    - {namespace: shop, name: far}
    held: false
    labels:
      pic.ingress.k8s.io/name: far
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-far
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef: {name: far, namespace: net}
      httpConfig: {domainName: example.net, subdomain: b, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  - host: d.example.net
    namespace: shop
    name: pic-shop-other-1
    owners:
    - {namespace: shop, name: other}
    held: true
    labels:
      pic.ingress.k8s.io/name: other
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-other
    spec:
      enabled: true
      name: d.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: d, sso: false, blockAccess: false}
      targets:
      - {ip: old.shop.svc.cluster.local, port: 80, method: http}
  - host: e.example.net
    namespace: shop
    name: pic-shop-gone-1
    owners:
    - {namespace: shop, name: gone}
    held: true
    labels:
      pic.ingress.k8s.io/name: gone
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-gone
    spec:
      enabled: true
      name: e.example.net
      protocol: http
      tunnelRef: {name: gone, namespace: net}
      httpConfig: {domainName: example.net, subdomain: e, sso: false, blockAccess: false}
      targets:
      - {ip: old.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: gone}
    host: null
    hosts: [e.example.net]
    mentions: ['pic:tunnelNamespace']
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: new}
    host: null
    hosts: [c.example.net]
    mentions: ['pic:tunnelNamespace', --tunnel-namespace, 'pic:tunnelNamespaces']
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: other}
    host: null
    hosts: [d.example.net]
    mentions: ['pic:tunnelNamespace', --tunnel-namespace, 'pic:tunnelNamespaces']
