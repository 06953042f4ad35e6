what: A held object declares the live fields that the field manager pic owns, without defaults of the
  CRD and fields of other managers.
area: holding
stack: prod
live: |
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
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: other, namespace: shop}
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
    managedFields:
    - manager: pic
      operation: Apply
      fieldsV1:
        f:spec:
          f:name: {}
          f:tunnelRef: {'f:name': {}}
          f:httpConfig: {'f:domainName': {}, 'f:subdomain': {}}
          f:targets: {}
    - manager: operator
      operation: Apply
      fieldsV1:
        f:spec: {'f:siteRef': {}, 'f:enabled': {}, 'f:protocol': {}}
  spec:
    enabled: true
    name: a.example.net
    protocol: http
    tunnelRef: {name: default, namespace: elsewhere}
    httpConfig:
      domainName: example.net
      subdomain: a
      sso: false
      blockAccess: false
    targets:
    - ip: old.shop.svc.cluster.local
      port: 80
      method: http
      priority: 100
    - ip: old.shop.svc.cluster.local
      port: 80
      method: http
      path: ^/x(/|$)
      pathMatchType: regex
      priority: 106
    siteRef: {niceId: s}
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
      name: a.example.net
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: a
        sso: false
        blockAccess: false
      targets:
      - {ip: old.shop.svc.cluster.local, port: 80, method: http}
      - ip: old.shop.svc.cluster.local
        port: 80
        method: http
        path: ^/x(/|$)
        pathMatchType: regex
        priority: 106
  records: []
  notices:
  - level: Warning
    reason: TunnelNotFound
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: ['pic:tunnelNamespace']
