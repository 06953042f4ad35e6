what: Rules that keep nobody out do not end the hold on a host that only another controller protected.
source: https://github.com/fosrl/pangolin/issues/781
settings:
  targets: pangolin-api
  foreignProtection: hold
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: other
    namespace: apps
  spec:
    ingressClassName: pangolin
    rules:
    - host: other.example.com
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
    name: web
    namespace: apps
    annotations:
      nginx.ingress.kubernetes.io/whitelist-source-range: 192.0.2.0/24
      pangolin.ingress.k8s.io/rules: |
        - allow cidr 192.0.2.0/24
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
    other.example.com:
      held: false
  notices:
  - object: apps/web
    reason: ProtectionMissing
