what: A live apex host is held while the CRD requires a subdomain.
area: holding
stack: prod
live: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: web, namespace: shop, uid: uid-web}
  spec:
    ingressClassName: pangolin
    rules:
    - host: example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: pic-shop-web-e426f4ab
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
    name: example.net
    protocol: http
    tunnelRef: {name: default}
    httpConfig: {domainName: example.net, sso: false, blockAccess: false}
    targets:
    - {ip: old.shop.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources:
  - host: example.net
    namespace: shop
    name: pic-shop-web-e426f4ab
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
      name: example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        sso: false
        blockAccess: false
      targets:
      - ip: old.shop.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: ApexUnsupported
    object: {kind: Ingress, namespace: shop, name: web}
    host: example.net
    mentions: ['pic:domains']
