# Mounts the API key as a file, so that a new one takes effect without a restart. List this after the
# component pangolin-api, whose variable it replaces.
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
                  - {name: PANGOLIN_API_KEY, $patch: delete}
                  - {name: PANGOLIN_API_KEY_FILE, value: /etc/pic-pangolin/key}
                volumeMounts:
                  - {name: pangolin, mountPath: /etc/pic-pangolin, readOnly: true}
            volumes:
              - name: pangolin
                secret: {secretName: pic-pangolin, optional: true, items: [{key: key, path: key}]}
