{{- if eq .Values.mode "operator" }}
{{- /* The name of a CronJob has at most 52 characters. */}}
{{- $name := printf "%s-restart" (regexReplaceAll "[-.]+$" (trunc 44 .Release.Name) "") }}
{{- $labels := dict "app.kubernetes.io/name" "pic" "app.kubernetes.io/component" "restart" }}
{{- $stacks := list }}
{{- range .Values.stacks | default (list .Values.stack) }}
{{- $stacks = append $stacks (include "pic.stackObject" (list $ .)) }}
{{- end }}
# After a few failed updates in a row, the operator stops until the next commit. The CronJob below
# asks it to try again.
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "pic.named" (list $ "restart") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "pic.named" (list $ "restart") | nindent 2 }}
rules:
  - apiGroups: [pulumi.com]
    resources: [stacks]
    resourceNames: {{ toJson $stacks }}
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "pic.named" (list $ "restart") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ .Release.Name }}-restart}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-restart, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  schedule: "*/5 * * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 240
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 1
  jobTemplate:
    metadata:
      labels: {{ toJson $labels }}
    spec:
      # The next run is the retry.
      backoffLimit: 0
      activeDeadlineSeconds: 240
      ttlSecondsAfterFinished: 900
      template:
        metadata:
          labels: {{ merge dict $labels (.Values.pod.labels | default dict) | toJson }}
          {{- include "pic.podAnnotations" . | nindent 10 }}
        spec: {{- include "pic.placement" . | nindent 10 }}
          {{- include "pic.affinity" (list . dict) | nindent 10 }}
          serviceAccountName: {{ .Release.Name }}-restart
          enableServiceLinks: false
          restartPolicy: Never
          containers:
            - name: pic
              image: {{ include "pic.image" . | quote }}
              {{- include "pic.pullPolicy" .Values.image | nindent 14 }}
              command: [python, -m, pic.cluster.pulumi_stacks]
              args: {{ prepend $stacks "$(NAMESPACE)" | toJson }}
              env:
                - name: NAMESPACE
                  valueFrom:
                    fieldRef: {fieldPath: metadata.namespace}
              resources:
                requests: {cpu: 10m, memory: 32Mi}
                limits: {cpu: "1", memory: 128Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
{{- if .Values.monitoring.enabled }}
{{- $rules := .Files.Get "files/operator-rules.yaml"
  | replace `namespace="pic"` (printf "namespace=%q" .Release.Namespace)
  | replace `cronjob="pic-restart"` (printf "cronjob=%q" $name) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "pic.named" (list $ "stacks") | nindent 2 }}
  labels: {{ merge dict $labels .Values.monitoring.labels | toJson }}
spec: {{- (fromYaml $rules).spec | toYaml | nindent 2 }}
{{- end }}
{{- end }}
