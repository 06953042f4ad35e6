# Keeps the state in a volume. A new watcher starts only when the old one is gone.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - state.yaml
patches:
  - target: {kind: Deployment, name: pic-watch}
    patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: pic-watch
      spec:
        replicas: 1
        strategy:
          $patch: replace
          type: Recreate
        template:
          spec:
            containers:
              - name: pic
                volumeMounts:
                  - {name: state, mountPath: /state}
            volumes:
              - name: state
                persistentVolumeClaim: {claimName: pic-state}
  - target: {kind: CronJob, name: pic-up}
    patch: |-
      apiVersion: batch/v1
      kind: CronJob
      metadata:
        name: pic-up
      spec:
        jobTemplate:
          spec:
            template:
              spec:
                containers:
                  - name: pic
                    volumeMounts:
                      - {name: state, mountPath: /state}
                volumes:
                  - name: state
                    persistentVolumeClaim: {claimName: pic-state}
