what: An unknown annotation with the prefix is reported with the nearest known one, or with all of
  them. It refuses a new public host.
area: annotations
settings:
  foreignProtection: warn
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations:
      pangolin.ingress.k8s.io/tunel-name: x
      pangolin.ingress.k8s.io/zzz: "y"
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
  resources: []
  records: []
  notices:
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: [pangolin.ingress.k8s.io/tunel-name]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    hosts: [a.example.net]
    mentions: [pangolin.ingress.k8s.io/zzz]
  - level: Warning
    reason: ProtectionMissing
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
