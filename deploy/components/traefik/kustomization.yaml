# Add this with pic:controllers, for any controller: see docs/keep-your-ingress-controller.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - role.yaml
