# The pod of the Stack clones the repository itself. Patch the port if your Git server has another.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pic-git
  namespace: pic
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: up}
  policyTypes: [Egress]
  egress:
    - ports:
        - {protocol: TCP, port: 22}
