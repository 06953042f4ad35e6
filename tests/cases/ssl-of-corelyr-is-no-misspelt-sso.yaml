what: The annotation ssl belongs to corelyr's controller, so it is not reported as a typo of sso.
source: https://github.com/corelyr-oss/pangolin-ingress-controller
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
      pangolin.ingress.k8s.io/sso: 'false'
      pangolin.ingress.k8s.io/ssl: 'true'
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
        httpConfig:
          sso: false
  noNotices:
  - UnknownAnnotation
