# The account pic-up is for `pic up` and `pic destroy`. It reads and writes.
#
# There are four roles, one for each scope: the namespaces of the Ingresses, the namespaces of the
# tunnels, the namespace of the register, and the whole cluster. docs/permissions.md lists every verb
# and its purpose. The stack needs pic:registerNamespace pic, since no tenant may write there.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pic-up
  namespace: pic
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-up-apps
rules:
  # The Ingresses to expose.
  - apiGroups: ["networking.k8s.io"]
    resources: [ingresses]
    verbs: [list]
  # The ports of the backends.
  - apiGroups: [""]
    resources: [services]
    verbs: [list]
  # Whether the backends have ready pods. Only pic explain and the published status need it.
  - apiGroups: ["discovery.k8s.io"]
    resources: [endpointslices]
    verbs: [list]
  # Whether a Middleware that an Ingress names is a protection.
  - apiGroups: ["traefik.io", "traefik.containo.us"]
    resources: [middlewares]
    verbs: [list]
  # Whether the namespace is being deleted, if pic:namespaces lists it.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  # The objects that pic writes.
  - apiGroups: ["tunnel.pangolin.io"]
    resources: [pangolinresources]
    verbs: [get, watch, create, patch, delete]
  # Events at the Ingresses. Not needed if pic:events is false.
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-up-tunnels
rules:
  # The tunnels, and the verified domains of their organisations.
  - apiGroups: ["tunnel.pangolin.io"]
    resources: [pangolintunnels, pangolinorganizations]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-up-cluster
rules:
  # The uid of this namespace identifies the cluster.
  - apiGroups: [""]
    resources: [namespaces]
    resourceNames: [kube-system]
    verbs: [get]
  # Which namespaces are being deleted, without pic:namespaces.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list]
  # The default class, and the controller of each class.
  - apiGroups: ["networking.k8s.io"]
    resources: [ingressclasses]
    verbs: [list]
  # The schema of the installed CRD.
  - apiGroups: ["apiextensions.k8s.io"]
    resources: [customresourcedefinitions]
    resourceNames: [pangolinresources.tunnel.pangolin.io]
    verbs: [get]
  # pic looks for its own objects in all namespaces.
  - apiGroups: ["tunnel.pangolin.io"]
    resources: [pangolinresources]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-up-apps
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-up-apps}
subjects:
  - {kind: ServiceAccount, name: pic-up, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-up-tunnels
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-up-tunnels}
subjects:
  - {kind: ServiceAccount, name: pic-up, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-up-cluster
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-up-cluster}
subjects:
  - {kind: ServiceAccount, name: pic-up, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pic-up-register
  namespace: pic
rules:
  # The register, in which pic remembers who has which host.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list, get, create, patch, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pic-up-register
  namespace: pic
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pic-up-register}
subjects:
  - {kind: ServiceAccount, name: pic-up, namespace: pic}
