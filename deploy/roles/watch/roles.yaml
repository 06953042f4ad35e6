# The account pic-watch is for `pic watch`. It has the permissions of pic-up, and may also watch.
#
# There are four roles, one for each scope: the namespaces of the Ingresses, the namespaces of the
# tunnels, the namespace of the register, and the whole cluster. docs/permissions.md lists every verb
# and its purpose. The stack needs pic:registerNamespace pic, since no tenant may write there.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pic-watch
  namespace: pic
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-watch-apps
rules:
  # The Ingresses to expose.
  - apiGroups: ["networking.k8s.io"]
    resources: [ingresses]
    verbs: [list, watch]
  # The ports of the backends.
  - apiGroups: [""]
    resources: [services]
    verbs: [list, watch]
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
    verbs: [get, create, patch, delete]
  # Events at the Ingresses. Not needed if pic:events is false.
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-watch-tunnels
rules:
  # The tunnels, and the verified domains of their organisations.
  - apiGroups: ["tunnel.pangolin.io"]
    resources: [pangolintunnels, pangolinorganizations]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-watch-cluster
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
    verbs: [list, watch]
---
# The Lease decides which of several watchers acts.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pic-watch-lease
  namespace: pic
rules:
  - apiGroups: ["coordination.k8s.io"]
    resources: [leases]
    verbs: [get, create, update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pic-watch-lease
  namespace: pic
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pic-watch-lease}
subjects:
  - {kind: ServiceAccount, name: pic-watch, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-watch-apps
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-watch-apps}
subjects:
  - {kind: ServiceAccount, name: pic-watch, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-watch-tunnels
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-watch-tunnels}
subjects:
  - {kind: ServiceAccount, name: pic-watch, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-watch-cluster
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-watch-cluster}
subjects:
  - {kind: ServiceAccount, name: pic-watch, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pic-watch-register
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
  name: pic-watch-register
  namespace: pic
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pic-watch-register}
subjects:
  - {kind: ServiceAccount, name: pic-watch, namespace: pic}
