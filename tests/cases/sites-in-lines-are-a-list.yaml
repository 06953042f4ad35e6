what: The annotation tunnel-name may have one site on each line.
source: written for this case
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
      pangolin.ingress.k8s.io/tunnel-name: |
        home
        office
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
  resources:
    web.example.com:
      spec:
        tunnelRef:
          name: home,office
