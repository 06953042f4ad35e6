{{- $sites := include "pic.ownSites" . | fromJsonArray }}
{{- range $site := $sites }}
{{- with $ }}
{{- $labels := dict "app.kubernetes.io/name" "newt" "pic.ingress.k8s.io/site" $site | toJson }}
{{- $newt := required "the value newt is missing: upgrade with --reset-then-reuse-values" .Values.newt }}
{{- $variables := dict
  "CONFIG_FILE" "/var/run/newt/config.json"
  "DISABLE_SSH" "true"
  "HEALTH_FILE" "/var/run/newt/healthy"
  "PANGOLIN_ENDPOINT" (include "pic.endpoint" .) }}
{{- if .Values.pangolin.ca }}
{{- $_ := set $variables "SSL_CERT_FILE" "/etc/pic/ca.crt" }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: newt-{{ $site }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ $labels }}
spec:
  # Pangolin drops a site's tunnel when a second newt connects, so two must never overlap.
  replicas: 1
  strategy: {type: Recreate}
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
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
      {{- range $field, $value := pick .Values.pod "imagePullSecrets" "nodeSelector" "tolerations" }}
      {{- if $value }}
      {{ $field }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      {{- if gt (len $sites) 1 }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: newt}
      {{- end }}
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
            {{- range $name, $value := merge $variables ($newt.env | default dict) }}
            - {name: {{ quote $name }}, value: {{ quote $value }}}
            {{- end }}
          readinessProbe:
            exec:
              command: [test, -f, /var/run/newt/healthy]
            periodSeconds: 5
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
