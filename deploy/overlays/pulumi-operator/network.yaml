# The operator may run in any namespace. It calls the agent in the pod, which checks its token.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pic-workspace
  namespace: pic
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: up}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector: {}
      ports:
        - {protocol: TCP, port: 50051}
