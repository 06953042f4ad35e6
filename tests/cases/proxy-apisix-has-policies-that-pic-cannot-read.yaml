what: APISIX admits only local addresses by a policy of a kind that pic does not read, so the host gets a warning.
source: https://github.com/apache/apisix-ingress-controller
settings:
  foreignProtection: warn
  hostPolicy:
    apps:
    - web.example.com
  controllers:
  - class: apisix
    service: edge/apisix:443
  targets: pangolin-api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata: {name: apisix}
  spec: {controller: apisix.apache.org/apisix-ingress-controller}
  ---
  apiVersion: v1
  kind: Service
  metadata: {namespace: edge, name: apisix}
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
    annotations: {pangolin.ingress.k8s.io/enabled: 'true'}
  spec:
    ingressClassName: apisix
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
  ---
  apiVersion: apisix.apache.org/v1alpha1
  kind: HTTPRoutePolicy
  metadata: {namespace: apps, name: lan-only}
  spec:
    targetRefs:
    - {group: networking.k8s.io, kind: Ingress, name: web}
    vars:
    - - remote_addr
      - ipmatch
      - [10.0.0.0/8]
expect:
  resources:
    web.example.com: {}
  notices:
  - reason: UnknownFilter
    level: Warning
    mentions:
    - IngressClass apisix
    - trusted
  noNotices:
  - ControllerLogin
