apiVersion: apps/v1
kind: Deployment
metadata:
  name: pic-watch
  namespace: pic
  labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: watch}
spec:
  replicas: 1
  # The watcher is ready after its first run, which may be long.
  progressDeadlineSeconds: 1800
  # Server-side apply can later remove these fields only if they are written here.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: watch}
  template:
    metadata:
      labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: watch}
    spec:
      serviceAccountName: pic-watch
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 60
      containers:
        - name: pic
          image: pic:0.13.0
          args:
            - watch
            - --stack=prod
            - --listen=:8080
            # If you add --page, only `kubectl port-forward` reaches it.
            - --page-listen=127.0.0.1:8081
            - --log-format=json
            - --leader-elect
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
            # A command that you run in this pod gives the same advice as the watcher.
            - {name: PIC_WATCHER, value: "true"}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_UID, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
          envFrom:
            - configMapRef: {name: pic-backend, optional: true}
            # For example AWS_ACCESS_KEY_ID or PGPASSWORD.
            - secretRef: {name: pic-backend-credentials, optional: true}
          ports:
            - {name: http, containerPort: 8080}
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
          resources:
            # The requests are for the watcher, which is idle most of the time. Each run is a child
            # process in the same container. The limit allows a run with 1,000 hosts: see
            # docs/performance.md. Above about 2,000 hosts, raise it, and set GOMEMLIMIT to a third.
            requests: {cpu: 100m, memory: 192Mi}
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
