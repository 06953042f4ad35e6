what: An Ingress that is being deleted in the foreground gets no new object, and owns none together
  with another Ingress.
area: holding
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: going
    namespace: shop
    uid: uid-going
    creationTimestamp: '2020-01-01T00:00:00Z'
    deletionTimestamp: '2025-01-01T00:00:00Z'
    finalizers:
    - foregroundDeletion
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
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
  kind: PangolinResource
  metadata:
    name: pic-shop-going-97bddd72
    namespace: shop
    uid: uid-of-going-object
    labels:
      pic.ingress.k8s.io/name: going
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-going
    ownerReferences:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: going
      uid: uid-going
      controller: true
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      name: web
      uid: uid-web
      controller: false
  spec:
    enabled: true
    name: b.example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig:
      domainName: example.net
      subdomain: b
      sso: false
      blockAccess: false
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources:
  - host: b.example.net
    namespace: shop
    name: pic-shop-going-97bddd72
    owners:
    - namespace: shop
      name: web
    held: false
    labels:
      pic.ingress.k8s.io/name: web
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-web
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef:
        name: default
      httpConfig:
        domainName: example.net
        subdomain: b
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Normal
    reason: BeingDeleted
    object:
      kind: Ingress
      namespace: shop
      name: going
    host: a.example.net
  - level: Normal
    reason: BeingDeleted
    object:
      kind: Ingress
      namespace: shop
      name: going
    host: b.example.net
