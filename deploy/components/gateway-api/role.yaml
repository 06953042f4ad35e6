apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-gateway-api
rules:
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [gateways, httproutes, listenersets, referencegrants]
    verbs: [list, watch]
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [backendtlspolicies, gatewayclasses]
    verbs: [list]
  - apiGroups: ["gateway.envoyproxy.io"]
    resources: [clienttrafficpolicies, envoyextensionpolicies, envoypatchpolicies, securitypolicies]
    verbs: [list]
  - apiGroups: ["security.istio.io"]
    resources: [authorizationpolicies]
    verbs: [list]
  - apiGroups: ["traefik.io", "traefik.containo.us"]
    resources: [ingressroutes, middlewares, traefikservices]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-gateway-api
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-gateway-api}
subjects:
  - {kind: ServiceAccount, name: pic-preview, namespace: pic}
  - {kind: ServiceAccount, name: pic-up, namespace: pic}
  - {kind: ServiceAccount, name: pic-watch, namespace: pic}
