# pic uses only Secrets with its label, but RBAC cannot select by label. To limit the accounts,
# replace the ClusterRoleBinding with a RoleBinding in each namespace that needs it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-read-secrets
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-read-secrets
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-read-secrets}
subjects:
  - {kind: ServiceAccount, name: pic-up, namespace: pic}
  - {kind: ServiceAccount, name: pic-watch, namespace: pic}
