{{- include "pic.derive" . }}
{{- if eq .Values.mode "cronjob" }}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "pic.named" (list $ "up") | nindent 2 }}
  labels: {{ include "pic.labels" . }}
spec:
  schedule: {{ quote .Values.cronjob.schedule }}
  # Two runs at once would only lock each other out. A run that is due waits up to 5 minutes for the
  # one before it.
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 300
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    metadata:
      labels: {{ include "pic.labels" . }}
    spec:
      # Do not retry: the next run tries again, and the guard would only refuse a refusal again.
      backoffLimit: 0
      # A run that takes longer gets SIGTERM, which interrupts it as Ctrl-C does.
      activeDeadlineSeconds: 1800
      ttlSecondsAfterFinished: 86400
      template:
        metadata:
          labels: {{ include "pic.podLabels" . }}
          {{- include "pic.podAnnotations" . | nindent 10 }}
        spec: {{- include "pic.pod" . | nindent 10 }}
          {{- include "pic.affinity" (list . dict) | nindent 10 }}
          {{- include "pic.initContainers" . | nindent 10 }}
          terminationGracePeriodSeconds: 180
          restartPolicy: Never
          containers:
            - name: pic
              args:
                - up
                - --stack={{ .Values.stack }}
                - --log-format=json
                - --log-only
                {{- range .Values.pod.extraArgs }}
                - {{ quote . }}
                {{- end }}
              {{- include "pic.container" . | nindent 14 }}
{{- end }}
