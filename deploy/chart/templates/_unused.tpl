{{/*
The values that only some installs use, in groups. A group says whether this install uses it, and what
it needs. "released" maps each value to its defaults, with those of older charts, which --reuse-values
keeps. A released chart has accepted these values everywhere, so they get a warning. The values in
"refused" are empty by default.
*/}}
{{- define "pic.conditionalValues" -}}
{{- $mode := .Values.mode }}
{{- $hasPod := ne $mode "pipeline" }}
{{- $volume := .Values.state.volume }}
{{- $pihole := ne (include "pic.uses" (list . "pihole")) "" -}}
- used: {{ ne (include "pic.endpoint" .) "" }}
  needs: pangolin.url
  released: {site.create: [true]}
- used: {{ ne (include "pic.ownSites" .) "[]" }}
  needs: pangolin.url and site.create
  released:
    newt.image.repository: [fosrl/newt]
    newt.image.tag: [1.23.0, 1.16.0, 1.15.0]
    newt.image.digest: [""]
    newt.env: [{}]
    newt.resources:
      - {requests: {cpu: 50m, memory: 128Mi}, limits: {memory: 256Mi}}
      - {requests: {cpu: 10m, memory: 128Mi}, limits: {memory: 256Mi}}
  refused: [newt.image.pullPolicy, newt.labels, newt.annotations]
- used: {{ $hasPod }}
  needs: a mode with a pod
  released:
    image.repository: [pic]
    image.tag: [""]
    image.digest: [""]
    stack: [prod]
    secret: [pic-secrets]
    state.url: [""]
    state.credentialsSecret: [pic-backend-credentials]
    pod.labels: [{}]
    pod.user: [65532]
    pod.imagePullSecrets: [[]]
    pod.nodeSelector: [{}]
    pod.tolerations: [[]]
  refused: [image.pullPolicy, pod.annotations, pod.affinity, pod.priorityClassName, pod.hostAliases]
- used: {{ empty .Values.stacks }}
  needs: an empty list in stacks
  released: {stack: [prod]}
- used: {{ $volume.enabled }}
  needs: state.volume.enabled
  refused: [state.volume.existingClaim]
- used: {{ and $volume.enabled (empty $volume.existingClaim) }}
  needs: state.volume.enabled, without existingClaim
  released: {state.volume.size: [2Gi], state.volume.storageClass: [""]}
- used: {{ has $mode (list "watch" "cronjob") }}
  needs: the mode watch or cronjob
  released: {pod.extraArgs: [[]], pod.goMemoryLimit: [300MiB]}
- used: {{ eq $mode "watch" }}
  needs: the mode watch
  released:
    watch.replicas: [1]
    watch.resources:
      - {requests: {cpu: 100m, memory: 192Mi}, limits: {cpu: "2", memory: 1Gi}}
      - {requests: {cpu: 10m, memory: 32Mi}, limits: {cpu: "2", memory: 1Gi}}
    networkPolicy.metricsNamespaces: [[]]
- used: {{ eq $mode "cronjob" }}
  needs: the mode cronjob
  released:
    cronjob.schedule: ["*/10 * * * *"]
    cronjob.resources: [{requests: {cpu: 100m, memory: 512Mi}, limits: {cpu: "2", memory: 1Gi}}]
- used: {{ eq $mode "operator" }}
  needs: the mode operator
  released:
    operator.repository: [""]
    operator.branch: [main]
    operator.repoDir: [""]
    operator.gitAuth: [{}]
    operator.resources: [{requests: {cpu: 100m, memory: 512Mi}, limits: {cpu: "2", memory: 2Gi}}]
- used: {{ or $hasPod (has "up" .Values.rbac.extraAccounts) }}
  needs: an account that deploys, such as up in rbac.extraAccounts
  released: {rbac.ingressStatus: [false], rbac.readSecrets: [false]}
- used: {{ empty (include "pic.piholeAlone" .) }}
  needs: a target of Pangolin
  refused: [rbac.tunnelNamespaces]
- used: {{ $pihole }}
  needs: pihole in settings.targets
  released: {pihole.enabled: [false]}
- used: {{ and $hasPod $pihole }}
  needs: a pod with the target pihole, as pihole.enabled gives
  released: {pihole.secret: [pic-pihole], settings.piholeUrl: [""]}
- used: {{ and $hasPod (ne (include "pic.keySecret" .) "") }}
  needs: a pod with the target pangolin-api
  released: {pangolinApi.secret: [pic-pangolin]}
- used: {{ .Values.networkPolicy.enabled }}
  needs: networkPolicy.enabled
  released: {state.postgres: [false], networkPolicy.extraPorts: [[]], networkPolicy.metricsNamespaces: [[]]}
- used: {{ .Values.monitoring.enabled }}
  needs: monitoring.enabled
  released: {monitoring.labels: [{}]}
{{- end }}

{{/* A value as JSON, which is null if it is absent. Takes the root and a path such as pod.user. */}}
{{- define "pic.valueAt" -}}
{{- $value := (first .).Values }}
{{- range splitList "." (last .) }}
{{- $value = index ($value | default dict) . }}
{{- end }}
{{- toJson $value }}
{{- end }}

{{/* Refuses the values without effect that may be refused, and returns a line for each other one. */}}
{{- define "pic.unused" -}}
{{- range $group := include "pic.conditionalValues" . | fromYamlArray }}
{{- if not $group.used }}
{{- range $path := $group.refused }}
{{- if not (has (include "pic.valueAt" (list $ $path)) (list "null" `""` "{}" "[]")) }}
{{- fail (printf "%s would have no effect, because it needs %s" $path $group.needs) }}
{{- end }}
{{- end }}
{{- range $path, $defaults := $group.released }}
{{- $unchanged := list "null" }}
{{- range $defaults }}
{{- $unchanged = append $unchanged (toJson .) }}
{{- end }}
{{- if not (has (include "pic.valueAt" (list $ $path)) $unchanged) }}
WARNING: {{ $path }} has no effect, because it needs {{ $group.needs }}.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- $labels := list "app.kubernetes.io/name" "app.kubernetes.io/component" }}
{{- range $path, $own := dict "pod.labels" $labels "monitoring.labels" $labels "newt.env" (list "CONFIG_FILE" "HEALTH_FILE") }}
{{- range $key, $_ := include "pic.valueAt" (list $ $path) | fromJson }}
{{- if has $key $own }}
WARNING: {{ $key }} in {{ $path }} has no effect, because the chart needs its own value.
{{- end }}
{{- end }}
{{- end }}
{{- end }}
