what: A misspelt opt-in gets a notice, as every other misspelt annotation does.
source: written for this case
settings:
  targets: pangolin-api
  tenants: one
  controllers:
  - class: traefik
    service: kube-system/traefik:443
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
  kind: Ingress
  metadata:
    name: photos
    namespace: apps
    annotations:
      pangolin.ingress.k8s.io/enable: 'true'
  spec:
    ingressClassName: traefik
    rules:
    - host: photos.example.com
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
  - object: apps/photos
    reason: UnknownAnnotation
    level: Warning
    mentions: enabled
