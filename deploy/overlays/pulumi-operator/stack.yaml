# The repository must contain stacks/Pulumi.prod.yaml. The program, plugins/ and the packages come
# from the image. If the folder stacks is in a subfolder, name that subfolder in spec.repoDir.
apiVersion: pulumi.com/v1
kind: Stack
metadata:
  name: pic-prod
  namespace: pic
spec:
  serviceAccountName: pic-up
  projectRepo: https://git.example/platform/exposure.git
  branch: main
  shallow: true
  stack: prod
  backend: s3://my-states/team?region=eu-central-1
  envRefs:
    # The guards run before a destroy or a refresh: see docs/pulumi-up.md.
    PULUMI_RUN_PROGRAM:
      type: Literal
      literal: {value: "true"}
    PULUMI_SKIP_CHECKPOINTS:
      type: Literal
      literal: {value: "true"}
  # What the program declares depends on the cluster, not on the commit alone.
  continueResyncOnCommitMatch: true
  resyncFrequencySeconds: 300
  # Only for the operator 2.7, which retries without end and would wait up to a day.
  retryMaxBackoffDurationSeconds: 900
  # pic's plan finds and repairs what others have changed.
  refresh: false
  runProgram: true
  # Deleting this object must not take hosts off the internet. `pic destroy` does that, guarded.
  destroyOnFinalize: false
  workspaceTemplate:
    spec:
      # The image from deploy/Containerfile. The `images` field of kustomize does not reach this
      # field, so patch it. The init container and the CronJob need the same image.
      image: pic:0.13.0
      podTemplate:
        metadata:
          labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: up}
        spec:
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            runAsGroup: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          initContainers:
            # It runs after the operator's own, which fetch the repository.
            - name: pic
              image: pic:0.13.0
              command: [sh, /app/deploy/image/workspace.sh, /share/workspace]
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: share, mountPath: /share}
          containers:
            - name: pulumi
              # Not in envRefs, where a Secret cannot be optional.
              env:
                - name: PULUMI_CONFIG_PASSPHRASE
                  valueFrom:
                    secretKeyRef: {name: pic-secrets, key: passphrase, optional: true}
              envFrom:
                - configMapRef: {name: pic-workspace}
                # For example AWS_ACCESS_KEY_ID or PULUMI_ACCESS_TOKEN.
                - secretRef: {name: pic-backend-credentials, optional: true}
              resources:
                requests: {cpu: 100m, memory: 512Mi}
                limits: {cpu: "2", memory: 2Gi}
