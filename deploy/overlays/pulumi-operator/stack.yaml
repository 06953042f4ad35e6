# The repository must contain Pulumi.yaml, __main__.py, pic/, requirements.txt and
# stacks/Pulumi.prod.yaml.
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
    PULUMI_CONFIG_PASSPHRASE:
      type: Secret
      secret: {name: pic-secrets, key: passphrase}
    # The guards run before the engine refreshes its state: see docs/operating.md.
    PULUMI_RUN_PROGRAM:
      type: Literal
      literal: {value: "true"}
    PULUMI_SKIP_CHECKPOINTS:
      type: Literal
      literal: {value: "true"}
  # What the program declares depends on the cluster, not on the commit alone.
  continueResyncOnCommitMatch: true
  resyncFrequencySeconds: 300
  # The default is a day, which is too long for a host that waits to be exposed.
  retryMaxBackoffDurationSeconds: 900
  # Pulumi.yaml already asks for the refresh.
  refresh: false
  runProgram: true
  # Deleting this object must not take hosts off the internet. `pic destroy` does that, guarded.
  destroyOnFinalize: false
  workspaceTemplate:
    spec:
      # The image from deploy/Containerfile. The `images` field of kustomize does not reach this one,
      # so patch it.
      image: pic:0.2.0
      podTemplate:
        metadata:
          labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: up}
        spec:
          containers:
            - name: pulumi
              resources:
                requests: {cpu: 100m, memory: 512Mi}
                limits: {cpu: "2", memory: 2Gi}
