# A private repository over SSH. The Secret pic-git needs the keys identity and known_hosts.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network.yaml
patches:
  # The operator's container fetch clones the repository, and its image knows no host keys.
  - target: {group: pulumi.com, kind: Stack}
    patch: |-
      - op: add
        path: /spec/gitAuth
        value:
          sshAuth:
            sshPrivateKey: {type: Secret, secret: {name: pic-git, key: identity}}
      - op: add
        path: /spec/workspaceTemplate/spec/podTemplate/spec/volumes
        value:
          - name: known-hosts
            secret:
              secretName: pic-git
              items: [{key: known_hosts, path: ssh_known_hosts}]
      - op: add
        path: /spec/workspaceTemplate/spec/podTemplate/spec/initContainers/0
        value:
          name: fetch
          volumeMounts:
            - {name: known-hosts, mountPath: /etc/ssh, readOnly: true}
