what: The IngressClass says that the class external is Traefik, which ignores the login annotations of nginx. pic must not say that the login applies.
source: https://github.com/dixneuf19/brassberry-gitops/pull/1663
settings:
  targets: pangolin-api
  tenants: one
  controllers:
  - class: external
    service: kube-system/traefik:443
  foreignProtection: hold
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
  apiVersion: v1
  kind: Service
  metadata:
    name: traefik
    namespace: kube-system
  spec:
    ports:
    - name: web
      port: 80
      targetPort: web
    - name: websecure
      port: 443
      targetPort: websecure
  ---
  apiVersion: networking.k8s.io/v1
  kind: IngressClass
  metadata:
    name: external
  spec:
    controller: traefik.io/ingress-controller
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: files
    namespace: apps
    annotations:
      pangolin.ingress.k8s.io/enabled: 'true'
      nginx.ingress.kubernetes.io/auth-type: basic
      nginx.ingress.kubernetes.io/auth-secret: door
  spec:
    ingressClassName: external
    rules:
    - host: files.example.com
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
    level: Warning
  noNotices:
  - ControllerLogin
