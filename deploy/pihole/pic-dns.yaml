# Runs pic's watcher for Pi-hole alone, from three variables. It needs the namespace pic and the
# Secret pic-pihole: see docs/pihole.md. Change the image and the two addresses.
apiVersion: apps/v1
kind: Deployment
metadata: {name: pic-dns, namespace: pic}
spec:
  strategy: {type: Recreate}
  selector:
    matchLabels: {app: pic-dns}
  template:
    metadata:
      labels: {app: pic-dns}
    spec:
      serviceAccountName: pic-dns
      containers:
        - name: pic
          image: images.example/platform/pic:0.13.0             # your build of pic's image
          # With these arguments, the pod takes over the records that `pic up` has created.
          # Comment them out again once it has.
          # Give any other setting in the same way, such as --config=maxRemovals=1000.
          # args: [watch, "--listen=:8080", --log-format=json, --config=piholeTakeOver=pic]
          env:
            - {name: PIHOLE_URL, value: "http://192.168.1.2"}  # your Pi-hole
            - {name: DEFAULT_TARGET_IP, value: 192.168.1.10}   # your ingress controller
            - name: PIHOLE_PASSWORD
              valueFrom:
                secretKeyRef: {name: pic-pihole, key: password}
          readinessProbe:
            httpGet: {path: /readyz, port: 8080}
          resources:
            requests: {cpu: 100m, memory: 192Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            runAsNonRoot: true
            seccompProfile: {type: RuntimeDefault}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: pic-dns, namespace: pic}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: pic-dns}
rules:
  - {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list, watch, patch]}
  - {apiGroups: [""], resources: [namespaces], verbs: [get, list]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: pic-dns}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: pic-dns}
subjects: [{kind: ServiceAccount, name: pic-dns, namespace: pic}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: pic-dns, namespace: pic}
rules:
  - {apiGroups: [""], resources: [configmaps], verbs: [list, get, create, patch, delete]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [get, create, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: pic-dns, namespace: pic}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pic-dns}
subjects: [{kind: ServiceAccount, name: pic-dns, namespace: pic}]
