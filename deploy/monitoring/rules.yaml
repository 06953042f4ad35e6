# Of the metrics below, a standby reports only pic_leader 0. So every other alert is about the leader.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: pic-watch
  namespace: pic
  labels: {app.kubernetes.io/name: pic, app.kubernetes.io/component: watch}
spec:
  groups:
    - name: pic
      rules:
        - alert: PicAbsent
          expr: absent(pic_build_info)
          for: 10m
          labels: {severity: critical}
          annotations:
            summary: "Prometheus scrapes no pic watcher."
            runbook: pic help monitoring#picabsent
        - alert: PicNoLeader
          expr: sum by (namespace) (pic_leader) == 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "Watchers run, but none of them is the leader."
            runbook: pic help monitoring#picnoleader
        - alert: PicTwoLeaders
          expr: sum by (namespace) (pic_leader) > 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: "{{ $value }} watchers in one namespace act at the same time."
            runbook: pic help monitoring#pictwoleaders
        - alert: PicNoSuccess
          expr: (time() - pic_last_success_timestamp_seconds > 1800) and pic_leader == 1
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: "No run has succeeded for {{ $value | humanizeDuration }}."
            runbook: pic help monitoring#picnosuccess
        - alert: PicNeverSucceeded
          expr: >-
            pic_leader == 1 unless on (namespace, pod) pic_last_success_timestamp_seconds
          for: 15m
          labels: {severity: critical}
          annotations:
            summary: "A watcher is the leader, but none of its runs has succeeded yet."
            runbook: pic help monitoring#picneversucceeded
        - alert: PicRunsFail
          expr: >-
            sum by (namespace, outcome) (increase(pic_runs_total{outcome=~"failed|unreachable|settings|error"}[30m]))
            >= 3
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "Runs end with {{ $labels.outcome }}."
            runbook: pic help monitoring#picrunsfail
        - alert: PicLocked
          expr: sum by (namespace) (increase(pic_runs_total{outcome="locked"}[30m])) >= 3
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "Another run holds the stack."
            runbook: pic help monitoring#piclocked
        - alert: PicSiteOffline
          expr: max by (namespace, site) (pic_site_online) == 0
          for: 6m
          labels: {severity: critical}
          annotations:
            summary: "Site {{ $labels.site }} is offline or deleted, so no request reaches a backend through it."
            runbook: pic help monitoring#picsiteoffline
        - alert: PicProtectionNotInForce
          expr: max by (namespace) (pic_protection_alarms{risk="not-in-force"}) > 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: "{{ $value }} hosts lack a protection that is asked for."
            runbook: pic help monitoring#picprotectionnotinforce
        - alert: PicProtectionUnverified
          expr: max by (namespace) (pic_protection_alarms{risk="unverified"}) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "pic cannot verify the protection of {{ $value }} hosts."
            runbook: pic help monitoring#picprotectionunverified
        - alert: PicHostsInError
          expr: max by (namespace) (pic_hosts_in_error) > 0
          for: 15m
          labels: {severity: warning}
          annotations:
            summary: "{{ $value }} hosts are in error."
            runbook: pic help monitoring#pichostsinerror
        - alert: PicRemovalsRefused
          expr: pic_removals_refused > 0 and pic_leader == 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "The guard refuses to remove {{ $value }} hosts."
            runbook: pic help monitoring#picremovalsrefused
        - alert: PicHeld
          expr: sum by (namespace, verdict) (pic_held) > 0
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: "{{ $value }} changes ({{ $labels.verdict }}) wait for an acknowledgement."
            runbook: pic help monitoring#picheld
        - alert: PicChangeWaits
          expr: pic_queue_age_seconds > 900 and pic_leader == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "A change has been waiting for {{ $value | humanizeDuration }}."
            runbook: pic help monitoring#picchangewaits
        - alert: PicHostsDropped
          expr: >-
            sum by (namespace, target) (pic_hosts{state=~"declared|held"}) < 0.8
            * max_over_time(sum by (namespace, target) (pic_hosts{state=~"declared|held"})[1h:5m])
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "More than a fifth of the hosts in {{ $labels.target }} disappeared within an hour."
            runbook: pic help monitoring#pichostsdropped
        - alert: PicHostsHeld
          expr: pic_hosts{state="held"} > 0
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: "pic keeps {{ $value }} hosts in {{ $labels.target }} as they were."
            runbook: pic help monitoring#pichostsheld
        - alert: PicHostsRefused
          expr: pic_hosts{state="refused"} > 0
          for: 1h
          labels: {severity: info}
          annotations:
            summary: "pic refuses {{ $value }} hosts in {{ $labels.target }}."
            runbook: pic help monitoring#pichostsrefused
        - alert: PicRunsSlow
          expr: >-
            sum by (namespace) (increase(pic_run_duration_seconds_sum[1h]))
            / sum by (namespace) (increase(pic_run_duration_seconds_count[1h])) > 120
          for: 30m
          labels: {severity: info}
          annotations:
            summary: "A run takes {{ $value | humanizeDuration }} on average."
            runbook: pic help monitoring#picrunsslow
        - alert: PicMemory
          expr: process_resident_memory_bytes > 67108864 and on (namespace, pod) pic_build_info
          for: 30m
          labels: {severity: info}
          annotations:
            summary: "A watcher uses {{ $value | humanize1024 }}B of memory."
            runbook: pic help monitoring#picmemory
