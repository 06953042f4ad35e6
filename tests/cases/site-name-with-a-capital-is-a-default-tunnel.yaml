what: With pangolin-api, a setting may call a site by its name, with capitals and spaces.
source: written for this case
settings:
  targets: pangolin-api
  defaultTunnel: Home Lab
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: apps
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
      held: false
