# Opens the port for health and metrics to any pod, since Prometheus may run in any namespace.
# The exposure page is not on this port.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pic-watch
  namespace: pic
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: watch}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector: {}
      ports:
        - {protocol: TCP, port: 8080}
