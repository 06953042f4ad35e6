# Allows traffic to Pi-hole at any address. If you know its address, narrow this with ipBlock.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pic-pihole
  namespace: pic
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: pic}
  policyTypes: [Egress]
  egress:
    - ports:
        - {protocol: TCP, port: 80}
        - {protocol: TCP, port: 443}
        # A Traefik in the cluster receives port 80 at this port of its pod.
        - {protocol: TCP, port: 8000}
