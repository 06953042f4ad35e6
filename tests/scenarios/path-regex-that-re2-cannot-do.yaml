what: A regular expression that RE2 does not support or that does not compile refuses its new host,
  because another path would get its requests.
area: paths
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pangolin.ingress.k8s.io/path-regex: '1'}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
        - path: /(?=x)
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
        - path: /(a)\1
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
        - path: /(
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
        - path: x/.*
          pathType: ImplementationSpecific
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
    mentions: [\1]
  - level: Warning
    reason: InvalidPath
    object: {kind: Ingress, namespace: shop, name: web}
    host: a.example.net
