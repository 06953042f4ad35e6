what: A list that denies everyone except local addresses would admit every visitor of the tunnel.
source: https://haproxy-ingress.github.io/docs/configuration/keys/
settings:
  hostPolicy:
    apps:
    - web.example.com
  controllers:
  - class: haproxy
    service: edge/haproxy:443
  targets: pangolin-api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata: {name: haproxy}
  spec: {controller: haproxy-ingress.github.io/controller}
  ---
  apiVersion: v1
  kind: Service
  metadata: {namespace: edge, name: haproxy}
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
    annotations: {pangolin.ingress.k8s.io/enabled: 'true', haproxy-ingress.github.io/denylist-source-range: '0.0.0.0/0,!10.0.0.0/8'}
  spec:
    ingressClassName: haproxy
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
  resources: {}
  notices:
  - reason: AllowListBypassed
    level: Warning
    mentions:
    - denylist-source-range
  noNotices:
  - ControllerLogin
