what: The tunnel cannot ask a backend of h2c for a path, so pic says that only its port is checked.
source: written for this case
settings: {targets: [pangolin-api]}
args: []
manifests: |
  apiVersion: v1
  kind: Service
  metadata: {name: grpc, namespace: shop}
  spec: {ports: [{port: 80, appProtocol: kubernetes.io/h2c}]}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: grpc
    namespace: shop
    annotations: {pangolin.ingress.k8s.io/health-check-path: /up}
  spec:
    ingressClassName: pangolin
    rules:
    - host: grpc.example.com
      http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: grpc, port: {number: 80}}}}]}
expect:
  resources: {grpc.example.com: {held: false}}
  notices: [{reason: TargetCannot, object: shop/grpc, mentions: health-check-port}]
