{{- $sites := include "pic.ownSites" . | fromJsonArray }}
{{- range $site := $sites }}
{{- with $ }}
{{- $labels := dict "app.kubernetes.io/name" "newt" "pic.ingress.k8s.io/site" $site | toJson }}
{{- $newt := required "the value newt is missing: upgrade with --reset-then-reuse-values" .Values.newt }}
{{- $variables := dict "DISABLE_SSH" "true" "PANGOLIN_ENDPOINT" (include "pic.endpoint" .) }}
{{- if .Values.pangolin.ca }}
{{- $_ := set $variables "SSL_CERT_FILE" "/etc/pic/ca.crt" }}
{{- end }}
{{- range $name, $value := $newt.env }}
{{- $_ := set $variables $name $value }}
{{- end }}
{{- /* newt can write nowhere else. */}}
{{- $_ := set $variables "CONFIG_FILE" "/var/run/newt/config.json" }}
{{- $_ := set $variables "HEALTH_FILE" "/var/run/newt/healthy" }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: newt-{{ $site }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ $labels }}
spec:
  # Pangolin drops a site's connection when a second newt connects, so two must never overlap.
  replicas: 1
  strategy: {type: Recreate}
  # The first pod waits until pic has created the site.
  progressDeadlineSeconds: 1800
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ merge (fromJson $labels) ($newt.labels | default dict) | toJson }}
      {{- with $newt.annotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        {{- if ne (toString .Values.pod.user) "auto" }}
        runAsUser: 65534
        runAsGroup: 65534
        fsGroup: 65534
        {{- end }}
        seccompProfile: {type: RuntimeDefault}
      {{- include "pic.scheduling" . | nindent 6 }}
      {{- $apart := ternary (dict "app.kubernetes.io/name" "newt") dict (gt (len $sites) 1) }}
      {{- include "pic.affinity" (list . $apart) | nindent 6 }}
      volumes:
        # newt copies its secret into its configuration file, which so stays off the disk.
        - name: run
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        {{- if .Values.pangolin.ca }}
        - name: setup
          configMap: {name: {{ .Release.Name }}-setup}
        {{- end }}
      containers:
        - name: newt
          image: "{{ $newt.image.repository }}:{{ $newt.image.tag }}{{ with $newt.image.digest }}@{{ . }}{{ end }}"
          {{- include "pic.pullPolicy" $newt.image | nindent 10 }}
          # A killed newt leaves its health file, which would make the next one ready too early.
          args: [sh, -c, 'rm -f "$HEALTH_FILE" && exec newt']
          env:
            # The pod of pic creates this Secret. Until then, this container waits.
            - name: NEWT_ID
              valueFrom:
                secretKeyRef: {name: newt-{{ $site }}, key: id}
            - name: NEWT_SECRET
              valueFrom:
                secretKeyRef: {name: newt-{{ $site }}, key: secret}
            {{- range $name, $value := $variables }}
            {{- if kindIs "map" $value }}
            - {name: {{ quote $name }}, valueFrom: {{ toJson $value.valueFrom }}}
            {{- else if kindIs "float64" $value }}
            {{- /* quote alone would write a large number with an exponent. */}}
            - {name: {{ quote $name }}, value: {{ toJson $value | quote }}}
            {{- else }}
            - {name: {{ quote $name }}, value: {{ quote $value }}}
            {{- end }}
            {{- end }}
          # newt removes the file two minutes after its pings stop passing. The kubelet delays the restart
          # of a container that ran under ten minutes, which would prolong an outage of Pangolin.
          {{- range $probe, $times := dict
            "startupProbe" (list 5 132) "livenessProbe" (list 30 10) "readinessProbe" (list 10 3) }}
          {{ $probe }}:
            exec:
              command: [test, -f, /var/run/newt/healthy]
            periodSeconds: {{ first $times }}
            timeoutSeconds: 5
            failureThreshold: {{ last $times }}
          {{- end }}
          resources: {{ toJson $newt.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: run, mountPath: /var/run/newt}
            {{- if .Values.pangolin.ca }}
            - {name: setup, mountPath: /etc/pic, readOnly: true}
            {{- end }}
{{- end }}
{{- end }}
