what: pic cannot read the plugins of Higress, and so warns about the proxy although it sees no filter.
source: written for this case
settings:
  foreignProtection: warn
  hostPolicy:
    apps:
    - web.example.com
  controllers:
  - class: higress
    service: edge/higress:443
  targets: pangolin-api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata: {name: higress}
  spec: {controller: higress.io/higress-controller}
  ---
  apiVersion: v1
  kind: Service
  metadata: {namespace: edge, name: higress}
  spec:
    ports:
    - {name: http, port: 80}
    - {name: https, port: 443}
  ---
  apiVersion: v1
  kind: Service
  metadata: {namespace: apps, name: web}
  spec:
    ports:
    - {port: 80}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    namespace: apps
    name: web
    annotations: {pangolin.ingress.k8s.io/enabled: 'true', higress.io/timeout: '5'}
  spec:
    ingressClassName: higress
    rules:
    - host: web.example.com
      http:
        paths:
        - path: /
          pathType: Prefix
          backend:
            service:
              name: web
              port: {number: 80}
    tls:
    - hosts: [web.example.com]
      secretName: web-tls
expect:
  resources:
    web.example.com: {}
  notices:
  - reason: UnknownFilter
    level: Warning
    mentions:
    - IngressClass higress
    - trusted
  noNotices:
  - ControllerLogin
