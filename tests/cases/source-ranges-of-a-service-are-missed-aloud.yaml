what: A public port cannot keep the source ranges of its Service, so pic:foreignProtection hold leaves it closed and warns.
source: https://github.com/inlets/inlets-operator/issues/98
settings:
  targets: pangolin-api
  portPolicy:
    apps:
    - tcp:15432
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
  apiVersion: v1
  kind: Service
  metadata:
    name: db
    namespace: apps
    annotations:
      pangolin.ingress.k8s.io/tcp-ports: 15432:5432
  spec:
    ports:
    - name: sql
      port: 5432
    type: LoadBalancer
    loadBalancerSourceRanges:
    - 192.0.2.0/24
expect:
  resources:
    other.example.com:
      held: false
  only: false
  absent:
  - tcp:15432
  notices:
  - level: Warning
    object: apps/db
