# The target pangolin-api, which changes Pangolin itself. The stack needs pangolin-api in pic:targets,
# and the Secret pic-pangolin needs the keys url, org and key.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network.yaml
patches:
  - target: {kind: Deployment, name: pic-watch}
    patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: pic-watch
      spec:
        template:
          spec:
            containers:
              - name: pic
                env:
                  - name: PANGOLIN_URL
                    valueFrom:
                      secretKeyRef: {name: pic-pangolin, key: url}
                  - name: PANGOLIN_ORG
                    valueFrom:
                      secretKeyRef: {name: pic-pangolin, key: org}
                  - name: PANGOLIN_API_KEY
                    valueFrom:
                      secretKeyRef: {name: pic-pangolin, key: key}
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
                    env:
                      - name: PANGOLIN_URL
                        valueFrom:
                          secretKeyRef: {name: pic-pangolin, key: url}
                      - name: PANGOLIN_ORG
                        valueFrom:
                          secretKeyRef: {name: pic-pangolin, key: org}
                      - name: PANGOLIN_API_KEY
                        valueFrom:
                          secretKeyRef: {name: pic-pangolin, key: key}
  - target: {group: pulumi.com, kind: Stack}
    patch: |-
      - op: add
        path: /spec/envRefs/PANGOLIN_URL
        value: {type: Secret, secret: {name: pic-pangolin, key: url}}
      - op: add
        path: /spec/envRefs/PANGOLIN_ORG
        value: {type: Secret, secret: {name: pic-pangolin, key: org}}
      - op: add
        path: /spec/envRefs/PANGOLIN_API_KEY
        value: {type: Secret, secret: {name: pic-pangolin, key: key}}
