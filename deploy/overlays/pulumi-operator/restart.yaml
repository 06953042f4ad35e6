# After a few failed updates in a row, the operator stops until the next commit. This CronJob asks it
# to try again. If you rename the Stack or add one, change resourceNames and args.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: pic-restart
  namespace: pic
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: pic-restart
  namespace: pic
rules:
  - apiGroups: [pulumi.com]
    resources: [stacks]
    resourceNames: [pic-prod]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: pic-restart
  namespace: pic
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: pic-restart}
subjects:
  - {kind: ServiceAccount, name: pic-restart, namespace: pic}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: pic-restart
  namespace: pic
  labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: restart}
spec:
  schedule: "*/5 * * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 240
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 1
  jobTemplate:
    metadata:
      labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: restart}
    spec:
      # The next run is the retry.
      backoffLimit: 0
      activeDeadlineSeconds: 240
      ttlSecondsAfterFinished: 900
      template:
        metadata:
          labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: restart}
        spec:
          serviceAccountName: pic-restart
          enableServiceLinks: false
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: pic
              image: pic:0.13.0
              command: [python, -m, pic.cluster.pulumi_stacks]
              # After the namespace come the names of the Stack objects.
              args: [$(NAMESPACE), pic-prod]
              env:
                - name: NAMESPACE
                  valueFrom:
                    fieldRef: {fieldPath: metadata.namespace}
              resources:
                requests: {cpu: 10m, memory: 32Mi}
                limits: {cpu: "1", memory: 128Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
