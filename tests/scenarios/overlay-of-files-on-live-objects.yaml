what: A file decides the spec, the labels and the annotations of an object. Its uid and its age come
  from the live object, and a new object has no age.
area: files
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    creationTimestamp: '2025-01-01T00:00:00Z'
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
    name: there
    namespace: shop
    uid: uid-there
    creationTimestamp: '2025-01-01T00:00:00Z'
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
    httpConfig:
      domainName: example.net
      subdomain: a
      sso: false
      blockAccess: false
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: forged
    annotations: {pangolin.ingress.k8s.io/sso: 'true'}
    creationTimestamp: '2001-01-01T00:00:00Z'
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 81}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: new
    namespace: aaa
    uid: forged
    creationTimestamp: '2001-01-01T00:00:00Z'
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: c.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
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
      httpConfig:
        domainName: example.net
        subdomain: a
        sso: true
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 81
        method: http
  - host: b.example.net
    namespace: shop
    name: pic-shop-there-5ce26ff7
    owners:
    - {namespace: shop, name: there}
    held: false
    labels:
      pic.ingress.k8s.io/name: there
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: uid-there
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
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: c.example.net
    namespace: aaa
    name: pic-aaa-new-034df6fe
    owners:
    - {namespace: aaa, name: new}
    held: false
    labels:
      pic.ingress.k8s.io/name: new
      pic.ingress.k8s.io/namespace: aaa
      pic.ingress.k8s.io/stack: pic.prod
      pic.ingress.k8s.io/uid: 328e4dec-004f-52f2-ab56-b56618379b6b
    spec:
      enabled: true
      name: c.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: c
        sso: false
        blockAccess: false
      targets:
      - ip: web.aaa.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: aaa, name: new}
    host: b.example.net
  - level: Warning
    reason: TargetCannot
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
