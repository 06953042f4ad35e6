what: A live host is held if the CRD cannot express its protection. This is reported even if something
  else holds the host.
area: holding
settings: {tunnelNamespaces: .}
schema: target
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pangolin.ingress.k8s.io/sso: 'true'}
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
    annotations:
      pangolin.ingress.k8s.io/block-access: 'true'
      pangolin.ingress.k8s.io/tunnel-name: gone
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
    annotations:
      pangolin.ingress.k8s.io/sso: 'true'
      pangolin.ingress.k8s.io/enabled: perhaps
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
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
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
    httpConfig: {domainName: example.net, subdomain: a}
    target: {ip: old.shop.svc.cluster.local, port: 80, method: http}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-b-770d25e5
    namespace: shop
    uid: uid-of-b-object
    labels:
      pic.ingress.k8s.io/name: b
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-b
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: b
      uid: uid-b
      controller: true
  spec:
    enabled: true
    name: b.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.net, subdomain: b}
    target: {ip: old.shop.svc.cluster.local, port: 80, method: http}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-c-c0ea45a6
    namespace: shop
    uid: uid-of-c-object
    labels:
      pic.ingress.k8s.io/name: c
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-c
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: c
      uid: uid-c
      controller: true
  spec:
    enabled: true
    name: c.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.net, subdomain: c}
    target: {ip: old.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-web-6d208acc
    owners:
    - {namespace: shop, name: web}
    held: true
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
      httpConfig: {domainName: example.net, subdomain: a}
      target: {ip: old.shop.svc.cluster.local, port: 80, method: http}
  - host: b.example.net
    namespace: shop
    name: pic-shop-b-770d25e5
    owners:
    - {namespace: shop, name: b}
    held: true
    labels:
      pic.ingress.k8s.io/name: b
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-b
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: b}
      target: {ip: old.shop.svc.cluster.local, port: 80, method: http}
  - host: c.example.net
    namespace: shop
    name: pic-shop-c-c0ea45a6
    owners:
    - {namespace: shop, name: c}
    held: true
    labels:
      pic.ingress.k8s.io/name: c
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-c
    spec:
      enabled: true
      name: c.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig: {domainName: example.net, subdomain: c}
      target: {ip: old.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Normal
    reason: BlockAccess
    object: {kind: Ingress, namespace: shop, name: b}
    host: null
    hosts: [b.example.net]
    mentions: [block-access]
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: b}
    host: null
    hosts: [b.example.net]
    mentions: ['pic:tunnelNamespace']
  - level: Warning
    reason: ProtectionUnsupported
    object: {kind: Ingress, namespace: shop, name: b}
    host: b.example.net
  - level: Warning
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: c}
    host: null
    hosts: [c.example.net]
    mentions: [pangolin.ingress.k8s.io/enabled]
  - level: Warning
    reason: ProtectionUnsupported
    object: {kind: Ingress, namespace: shop, name: c}
    host: c.example.net
  - level: Warning
    reason: ProtectionUnsupported
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
