what: The scheme comes from the annotation, else from the appProtocol of the Service, else from the
  setting.
area: backends
settings: {backendScheme: https}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: annotated
    namespace: shop
    uid: uid-annotated
    annotations: {pangolin.ingress.k8s.io/backend-scheme: ' HTTP '}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 443}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: plain, namespace: shop, uid: uid-plain}
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 443}}}
    - host: c.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
    - host: d.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 81}}}
  ---
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec:
    ports:
    - {port: 443, appProtocol: HTTPS}
    - {name: plain, port: 80, appProtocol: http}
    - {name: any, port: 81, appProtocol: example.net/odd}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-annotated-194ff263
    owners:
    - {namespace: shop, name: annotated}
    held: false
    labels:
      pic.ingress.k8s.io/name: annotated
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-annotated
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
      - ip: web.shop.svc.cluster.local
        port: 443
        method: http
  - host: b.example.net
    namespace: shop
    name: pic-shop-plain-47bb25fe
    owners:
    - {namespace: shop, name: plain}
    held: false
    labels:
      pic.ingress.k8s.io/name: plain
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-plain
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
        port: 443
        method: https
  - host: c.example.net
    namespace: shop
    name: pic-shop-plain-78b9c50b
    owners:
    - {namespace: shop, name: plain}
    held: false
    labels:
      pic.ingress.k8s.io/name: plain
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-plain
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
      - ip: web.shop.svc.cluster.local
        port: 80
        method: http
  - host: d.example.net
    namespace: shop
    name: pic-shop-plain-6c62939c
    owners:
    - {namespace: shop, name: plain}
    held: false
    labels:
      pic.ingress.k8s.io/name: plain
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-plain
    spec:
      enabled: true
      name: d.example.net
      protocol: http
      tunnelRef: {name: default}
      httpConfig:
        domainName: example.net
        subdomain: d
        sso: false
        blockAccess: false
      targets:
      - ip: web.shop.svc.cluster.local
        port: 81
        method: https
  records: []
  notices:
  - level: Normal
    reason: AppProtocolIgnored
    object: {kind: Ingress, namespace: shop, name: plain}
    host: d.example.net
    mentions: [example.net/odd, 81, backend-scheme]
