# A Stack for clusters with the Pulumi Kubernetes Operator, which runs it periodically. The folders
# alerts, git-ssh and git-token are optional components: see deploy/README.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - ../../roles/up
  - defaults.yaml
  - delegate.yaml
  - network.yaml
  - restart.yaml
  - stack.yaml
