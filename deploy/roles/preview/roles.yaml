# The account pic-preview is for `pic plan`, `diff`, `preview`, `drift`, `status` and `snapshot`. It only
# reads, so it cannot expose anything.
#
# There are four roles, one for each scope: the namespaces of the Ingresses, the namespaces of the
# tunnels, the namespace of the register, and the whole cluster. docs/permissions.md lists every verb
# and its purpose. The stack needs pic:registerNamespace pic, since no tenant may write there.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pic-preview
  namespace: pic
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-preview-apps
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-preview-tunnels
rules:
  # The tunnels, and the verified domains of their organisations.
  - apiGroups: ["tunnel.pangolin.io"]
    resources: [pangolintunnels, pangolinorganizations]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: pic-preview-cluster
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
  name: pic-preview-apps
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-preview-apps}
subjects:
  - {kind: ServiceAccount, name: pic-preview, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-preview-tunnels
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-preview-tunnels}
subjects:
  - {kind: ServiceAccount, name: pic-preview, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: pic-preview-cluster
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-preview-cluster}
subjects:
  - {kind: ServiceAccount, name: pic-preview, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pic-preview-register
  namespace: pic
rules:
  # The register, in which pic remembers who has which host.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pic-preview-register
  namespace: pic
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pic-preview-register}
subjects:
  - {kind: ServiceAccount, name: pic-preview, namespace: pic}
