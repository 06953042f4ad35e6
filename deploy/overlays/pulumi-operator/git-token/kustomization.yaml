# A private repository over HTTPS. The Secret pic-git needs the key token.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {group: pulumi.com, kind: Stack}
    patch: |-
      - op: add
        path: /spec/gitAuth
        value:
          accessToken: {type: Secret, secret: {name: pic-git, key: token}}
