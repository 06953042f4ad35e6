what: An Ingress of Traefik has opted in, and the stack names no controller. The remedy is pic:controllers, since pic:ingressClasses would expose its neighbour
  too.
source: written for this case
settings:
  targets: pangolin-api
  tenants: one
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
      pangolin.ingress.k8s.io/enabled: 'true'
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
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: router
    namespace: apps
  spec:
    ingressClassName: traefik
    rules:
    - host: router.example.com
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
  stderr:
  - pic:controllers
