# For clusters with the Prometheus operator. docs/monitoring.md explains every alert.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service-monitor.yaml
  - rules.yaml
configMapGenerator:
  # The sidecar of Grafana finds dashboards by this label.
  - name: pic-dashboard
    namespace: pic
    files: [pic.json=dashboard.json]
    options:
      disableNameSuffixHash: true
      labels: {grafana_dashboard: "1"}
