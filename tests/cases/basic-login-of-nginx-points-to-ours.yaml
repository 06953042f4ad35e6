what: The warning about nginx's basic login names the annotation that gives one under pic.
source: https://github.com/traefik/traefik/pull/8189
settings:
  targets: pangolin-api
manifests: |
  apiVersion: v1
  kind: Service
  metadata:
    name: web
    namespace: apps
  spec:
    ports:
    - name: http
      port: 80
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: apps
    annotations:
      nginx.ingress.kubernetes.io/auth-type: basic
      nginx.ingress.kubernetes.io/auth-secret: door
  spec:
    ingressClassName: pangolin
    rules:
    - host: web.example.com
      http:
        paths:
        - path: /
          pathType: Prefix
          backend:
            service:
              name: web
              port:
                number: 80
expect:
  resources: {}
  notices:
  - reason: ForeignProtection
    mentions: basic-auth-secret-ref
