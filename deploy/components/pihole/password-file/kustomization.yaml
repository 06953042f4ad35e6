# Mounts the password as a file, so that a new one takes effect without a restart. List this after the
# component pihole, whose variable it replaces.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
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
                  - {name: PIHOLE_PASSWORD, $patch: delete}
                  - {name: PIHOLE_PASSWORD_FILE, value: /etc/pic-pihole/password}
                volumeMounts:
                  - {name: pihole, mountPath: /etc/pic-pihole, readOnly: true}
            volumes:
              - name: pihole
                secret: {secretName: pic-pihole, optional: true, items: [{key: password, path: password}]}
