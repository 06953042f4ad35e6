what: The oldest Ingress of several namespaces gets a new host. An Ingress without a creation time is
  the youngest.
area: merging
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata: {name: late, namespace: aaa, uid: uid-late}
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
    name: mid
    namespace: bbb
    uid: uid-mid
    creationTimestamp: '2025-01-02T00:00:00Z'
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
    name: first
    namespace: ccc
    uid: uid-first
    creationTimestamp: '2025-01-02T00:30:00+01:00'
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: ccc
    name: pic-ccc-first-78c7e1be
    owners:
    - {namespace: ccc, name: first}
    held: false
    labels:
      pic.ingress.k8s.io/name: first
      pic.ingress.k8s.io/namespace: ccc
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-first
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
      - ip: web.ccc.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: aaa, name: late}
    host: a.example.net
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: bbb, name: mid}
    host: a.example.net
