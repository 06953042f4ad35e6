apiVersion: batch/v1
kind: CronJob
metadata:
  name: pic-up
  namespace: pic
  labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: up}
spec:
  schedule: "*/10 * * * *"
  # Two runs at once would only lock each other out. A run that is due waits up to 5 minutes for the
  # one before it.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 300
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: up}
    spec:
      # Do not retry: the next run tries again, and the guard would only refuse a refusal again.
      backoffLimit: 0
      # A run that takes longer gets SIGTERM, which interrupts it as Ctrl-C does.
      activeDeadlineSeconds: 1800
      ttlSecondsAfterFinished: 86400
      template:
        metadata:
          labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: up}
        spec:
          serviceAccountName: pic-up
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          terminationGracePeriodSeconds: 180
          restartPolicy: Never
          containers:
            - name: pic
              image: pic:0.13.0
              args:
                - up
                - --stack=prod
                - --log-format=json
                - --log-only
              env:
                - name: PULUMI_CONFIG_PASSPHRASE
                  valueFrom:
                    secretKeyRef: {name: pic-secrets, key: passphrase, optional: true}
                # Without this key, the ConfigMap pic-backend names the backend.
                - name: PULUMI_BACKEND_URL
                  valueFrom:
                    secretKeyRef: {name: pic-secrets, key: backend, optional: true}
                # A soft limit on memory, for the engine and for its plugin, each. By default pic
                # lets them use more memory to run faster.
                - {name: GOMEMLIMIT, value: 300MiB}
                - {name: GOGC, value: "100"}
                - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
              envFrom:
                - configMapRef: {name: pic-backend, optional: true}
                # For example AWS_ACCESS_KEY_ID or PGPASSWORD.
                - secretRef: {name: pic-backend-credentials, optional: true}
              resources:
                # Enough for a run with 1,000 hosts: see docs/performance.md.
                requests: {cpu: 100m, memory: 512Mi}
                limits: {cpu: "2", memory: 1Gi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: tmp, mountPath: /tmp}
                - {name: stacks, mountPath: /app/stacks, readOnly: true}
          volumes:
            - name: tmp
              emptyDir: {sizeLimit: 1Gi}
            - name: stacks
              # One of the two must have the stack file.
              projected:
                sources:
                  - configMap: {name: pic-stacks, optional: true}
                  - secret:
                      name: pic-secrets
                      optional: true
                      items: [{key: Pulumi.prod.yaml, path: Pulumi.prod.yaml}]
