# The target Pi-hole. The stack needs pihole in pic:targets, and the Secret pic-pihole needs the keys
# url and password.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - role.yaml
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
                  - name: PIHOLE_URL
                    valueFrom:
                      secretKeyRef: {name: pic-pihole, key: url}
                  - name: PIHOLE_PASSWORD
                    valueFrom:
                      secretKeyRef: {name: pic-pihole, key: password}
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
                      - name: PIHOLE_URL
                        valueFrom:
                          secretKeyRef: {name: pic-pihole, key: url}
                      - name: PIHOLE_PASSWORD
                        valueFrom:
                          secretKeyRef: {name: pic-pihole, key: password}
  - target: {group: pulumi.com, kind: Stack}
    patch: |-
      - op: add
        path: /spec/envRefs/PIHOLE_URL
        value: {type: Secret, secret: {name: pic-pihole, key: url}}
      - op: add
        path: /spec/envRefs/PIHOLE_PASSWORD
        value: {type: Secret, secret: {name: pic-pihole, key: password}}
