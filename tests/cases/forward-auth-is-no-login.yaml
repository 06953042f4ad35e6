what: The service behind forwardAuth sees the address of the tunnel and may trust it, so pic warns and claims no login.
source: https://www.authelia.com/configuration/security/access-control/
settings:
  foreignProtection: warn
  hostPolicy:
    apps:
    - web.example.com
  controllers:
  - class: traefik
    service: edge/traefik:443
  targets: pangolin-api
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata: {name: traefik}
  spec: {controller: traefik.io/ingress-controller}
  ---
  apiVersion: v1
  kind: Service
  metadata: {namespace: edge, name: traefik}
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
    annotations: {pangolin.ingress.k8s.io/enabled: 'true', traefik.ingress.kubernetes.io/router.middlewares: apps-authelia@kubernetescrd}
  spec:
    ingressClassName: traefik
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
  apiVersion: traefik.io/v1alpha1
  kind: Middleware
  metadata: {namespace: apps, name: authelia}
  spec:
    forwardAuth: {address: 'http://authelia.auth.svc/api/authz/forward-auth'}
expect:
  resources:
    web.example.com: {}
  notices:
  - reason: UnknownFilter
    level: Warning
    mentions:
    - apps-authelia@kubernetescrd
    - trusted
  noNotices:
  - ControllerLogin
