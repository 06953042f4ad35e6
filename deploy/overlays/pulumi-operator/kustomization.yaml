# A Stack for clusters with the Pulumi Kubernetes Operator, which runs it periodically.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base
  - ../../roles/up
  - defaults.yaml
  - delegate.yaml
  - network.yaml
  - stack.yaml
