what: A tunnel and an organisation that are not in the files may exist, although the files have others.
area: files
files: {partial: true}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: a, namespace: shop, uid: uid-a}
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
  metadata: {name: b, namespace: shop, uid: uid-b, annotations: {pangolin.ingress.k8s.io/tunnel-name: edge}}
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
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80, name: http}]}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinTunnel
  metadata: {name: default, namespace: shop}
  spec: {organizationRef: {name: acme, namespace: net}}
  status: {status: Ready}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinOrganization
  metadata: {name: other, namespace: shop}
  spec: {}
  status: {domains: []}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: shop
    name: pic-shop-a-ccbfa294
    owners:
    - {namespace: shop, name: a}
    held: false
    labels: {pic.ingress.k8s.io/name: a, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-a}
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
    name: pic-shop-b-770d25e5
    owners:
    - {namespace: shop, name: b}
    held: false
    labels: {pic.ingress.k8s.io/name: b, pic.ingress.k8s.io/namespace: shop, pic.ingress.k8s.io/stack: pic.offline,
      pic.ingress.k8s.io/uid: uid-b}
    spec:
      enabled: true
      name: b.example.net
      protocol: http
      tunnelRef: {name: edge}
      httpConfig: {domainName: example.net, subdomain: b, sso: false, blockAccess: false}
      targets:
      - {ip: web.shop.svc.cluster.local, port: 80, method: http}
  records: []
  notices:
  - level: Normal
    reason: NotInFiles
    object: {kind: PangolinOrganization, namespace: net, name: acme}
    host: null
    mentions: [--complete]
  - level: Normal
    reason: NotInFiles
    object: {kind: PangolinTunnel, namespace: shop, name: edge}
    host: null
    mentions: [--complete]
