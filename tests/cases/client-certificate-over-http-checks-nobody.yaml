what: ingress-nginx asks for no certificate on its port for HTTP, so the host would be open to everyone.
source: written for this case
settings:
  hostPolicy:
    apps:
    - web.example.com
  controllers:
  - class: nginx
    service: edge/nginx:80
  targets: pangolin-api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata: {name: nginx}
  spec: {controller: k8s.io/ingress-nginx}
  ---
  apiVersion: v1
  kind: Service
  metadata: {namespace: edge, name: nginx}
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
    annotations: {pangolin.ingress.k8s.io/enabled: 'true', nginx.ingress.kubernetes.io/auth-tls-secret: apps/ca,
      nginx.ingress.kubernetes.io/auth-tls-verify-client: 'on', nginx.ingress.kubernetes.io/ssl-redirect: 'false'}
  spec:
    ingressClassName: nginx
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
    - auth-tls-secret
  noNotices:
  - ControllerLogin
