what: Of two Ingresses of the same age, the first one by namespace and name gets the host.
area: merging
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: x
    namespace: bbb
    uid: uid-x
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
    name: early
    namespace: aaa
    uid: uid-early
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
plan:
  version: 1
  resources:
  - host: a.example.net
    namespace: aaa
    name: pic-aaa-early-da4c9302
    owners:
    - {namespace: aaa, name: early}
    held: false
    labels:
      pic.ingress.k8s.io/name: early
      pic.ingress.k8s.io/namespace: aaa
      pic.ingress.k8s.io/stack: pic.offline
      pic.ingress.k8s.io/uid: uid-early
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
      - ip: web.aaa.svc.cluster.local
        port: 80
        method: http
  records: []
  notices:
  - level: Warning
    reason: HostConflict
    object: {kind: Ingress, namespace: bbb, name: x}
    host: a.example.net
