# Allows no incoming traffic. Allows outgoing traffic to DNS, to the API server, and to a state backend
# over HTTPS.
#
# A policy cannot select the API server, whose address is behind a Service, and it cannot select a host
# name. If you know the addresses, narrow this with ipBlock. PostgreSQL and Pi-hole have their own
# components.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: pic
  namespace: pic
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: pic
  policyTypes: [Ingress, Egress]
  ingress: []
  egress:
    - ports:
        - {protocol: UDP, port: 53}
        - {protocol: TCP, port: 53}
        # The DNS pods of OpenShift listen here.
        - {protocol: UDP, port: 5353}
        - {protocol: TCP, port: 5353}
    - ports:
        - {protocol: TCP, port: 443}
        # A policy sees the port of the API server itself, not that of its Service.
        - {protocol: TCP, port: 6443}
        - {protocol: TCP, port: 8443}
        - {protocol: TCP, port: 16443}
