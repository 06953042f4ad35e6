# Your Prometheus may select rules by a label, such as release. Add it here.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: pic-stacks
  namespace: pic
  labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: restart}
spec:
  groups:
    - name: pic-stacks
      rules:
        # A metric of the operator. Without honorLabels, Prometheus renames its label namespace.
        - alert: PicStackFailing
          expr: |-
            max by (namespace, name) (
              label_replace(stacks_failing{exported_namespace="pic"}, "namespace", "$1", "exported_namespace", "(.*)")
              or stacks_failing{namespace="pic", exported_namespace=""}
            ) == 1
          for: 15m
          labels: {severity: critical}
          annotations:
            summary: "The updates of Stack {{ $labels.name }} have failed for 15 minutes."
            runbook: pic help monitoring#picstackfailing
        # The operator has no metric for a Stack that stalls before its update. The CronJob fails
        # then, which kube-state-metrics shows.
        - alert: PicStackStalled
          expr: |-
            time() - (
              max by (namespace, cronjob) (kube_cronjob_status_last_successful_time{namespace="pic", cronjob="pic-restart"})
              or max by (namespace, cronjob) (kube_cronjob_created{namespace="pic", cronjob="pic-restart"})
            ) > 900
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "A Stack stalls before its update, or CronJob {{ $labels.cronjob }} does not run."
            runbook: pic help monitoring#picstackstalled
