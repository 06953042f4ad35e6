what: What pic assumed about files, and what it left out of them, is part of the plan.
area: files
files:
  assumed: 2
  excluded: 3
  skipped:
  - {where: 'charts/web.yaml:3', problem: a key is a map or a list}
  kustomizations: [overlays/prod, overlays/my test]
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
  apiVersion: v1
  kind: Service
  metadata: {name: web, namespace: shop}
  spec: {ports: [{port: 80, name: http}]}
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
  records: []
  notices:
  - level: Normal
    reason: FilesExcluded
    object: {kind: Flag, namespace: '', name: --exclude}
    host: null
    mentions: [3]
  - level: Warning
    reason: FileSkipped
    object: {kind: Flag, namespace: '', name: --skip-broken}
    host: null
    mentions: ['charts/web.yaml:3']
  - level: Warning
    reason: NotRendered
    object: {kind: Kustomization, namespace: '', name: overlays/prod}
    host: null
    mentions: [--render, overlays/prod, --offline, --manifests]
  - level: Normal
    reason: NamespaceAssumed
    object: {kind: Namespace, namespace: '', name: default}
    host: null
    mentions: [2, --namespace]
