what: An object of the stack in adoptFrom stays if its namespace does not claim its host, and the host
  is not declared twice.
area: adoption
settings: {adoptFrom: test}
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
  kind: PangolinResource
  metadata:
    name: one
    namespace: zoo
    uid: uid-of-one
    labels:
      pic.ingress.k8s.io/name: one
      pic.ingress.k8s.io/namespace: zoo
      pic.ingress.k8s.io/stack: pic.test
      pic.ingress.k8s.io/uid: uid-old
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
    - {ip: web.zoo.svc.cluster.local, port: 80, method: http}
  ---
  apiVersion: tunnel.pangolin.io/v1alpha1
  kind: PangolinResource
  metadata:
    name: two
    namespace: zoo
    uid: uid-of-two
    labels:
      pic.ingress.k8s.io/name: two
      pic.ingress.k8s.io/namespace: zoo
      pic.ingress.k8s.io/stack: pic.test
      pic.ingress.k8s.io/uid: uid-old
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
    - {ip: web.zoo.svc.cluster.local, port: 80, method: http}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: ['pic:adoptFrom']
  - level: Warning
    reason: LeftBehind
    object: {kind: PangolinResource, namespace: zoo, name: one}
    host: a.example.net
    mentions: ['pic:adoptFrom']
  - level: Warning
    reason: LeftBehind
    object: {kind: PangolinResource, namespace: zoo, name: two}
    host: b.example.net
    mentions: ['pic:adoptFrom']
