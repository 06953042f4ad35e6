apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-traefik
rules:
  - apiGroups: ["traefik.io"]
    resources: [middlewares]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-traefik
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-traefik}
subjects:
  - {kind: ServiceAccount, name: pic-preview, namespace: pic}
  - {kind: ServiceAccount, name: pic-up, namespace: pic}
  - {kind: ServiceAccount, name: pic-watch, namespace: pic}
