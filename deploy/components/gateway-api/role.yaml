apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-gateway-api
rules:
  - apiGroups: ["gateway.networking.k8s.io"]
    resources: [gateways, httproutes, listenersets, referencegrants]
    verbs: [list, watch]
  - apiGroups: ["gateway.envoyproxy.io"]
    resources: [securitypolicies]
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
