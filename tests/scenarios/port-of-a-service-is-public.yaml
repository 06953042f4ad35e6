what: A Service lists public ports, each with its own port by number or name. TCP and UDP count apart, and the default login is not
  for ports.
area: ports
settings: {targets: [pangolin-api], portPolicy: {shop: ['tcp:53', 'udp:50-60']}, defaultLogin: true}
schema: api
manifests: |
  apiVersion: v1
  kind: Service
  metadata:
    name: dns
    namespace: shop
    uid: uid-dns
    creationTimestamp: "2026-01-01T00:00:00Z"
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: "53"
      pangolin.ingress.k8s.io/udp-ports: "53:dns"
  spec: {ports: [{name: dns, port: 53, protocol: UDP}, {name: dns-tcp, port: 53}]}
plan:
  version: 1
  resources:
  - host: tcp:53
    namespace: shop
    name: pic-shop-dns-860a5895
    owners:
    - kind: Service
      namespace: shop
      name: dns
    held: false
    labels:
      pic.ingress.k8s.io/kind: Service
      pic.ingress.k8s.io/name: dns
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-dns
    spec:
      enabled: true
      name: tcp:53
      protocol: tcp
      tunnelRef:
        name: default
      httpConfig:
        sso: false
        blockAccess: false
      targets:
      - ip: dns.shop.svc.cluster.local
        port: 53
  - host: udp:53
    namespace: shop
    name: pic-shop-dns-05ca42ca
    owners:
    - kind: Service
      namespace: shop
      name: dns
    held: false
    labels:
      pic.ingress.k8s.io/kind: Service
      pic.ingress.k8s.io/name: dns
      pic.ingress.k8s.io/namespace: shop
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-dns
    spec:
      enabled: true
      name: udp:53
      protocol: udp
      tunnelRef:
        name: default
      httpConfig:
        sso: false
        blockAccess: false
      targets:
      - ip: dns.shop.svc.cluster.local
        port: 53
  records: []
  notices: []
