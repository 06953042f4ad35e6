# Alerts for clusters with the Prometheus operator. docs/monitoring.md explains them.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - rules.yaml
