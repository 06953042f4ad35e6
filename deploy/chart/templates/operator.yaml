{{- if eq .Values.mode "operator" }}
{{- $repository := .Values.operator.repository }}
{{- $ssh := (.Values.operator.gitAuth).sshAuth }}
{{- if and .Values.operator.gitAuth $repository (eq (empty $ssh) (not (regexMatch "^https?://" $repository))) }}
{{- fail "operator.gitAuth does not fit operator.repository: use sshAuth with an SSH address, and any other method with an HTTPS address" }}
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Release.Name }}-up-auth-delegator
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:auth-delegator"}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-up, namespace: {{ quote .Release.Namespace }}}
---
# A plain `pulumi up` wants the variable even for a stack without a passphrase. A Secret wins over it.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "pic.named" (list $ "workspace") | nindent 2 }}
data:
  PULUMI_CONFIG_PASSPHRASE: ""
  # Each pod has a new clone. If its stack file has no salt, keep the one of the state.
  PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER: "true"
{{- if and $ssh .Values.networkPolicy.enabled }}
---
# The pod of the Stack clones the repository itself.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "pic.named" (list $ "git") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{ include "pic.labels" . }}
  policyTypes: [Egress]
  egress:
    - ports:
        - {protocol: TCP, port: {{ regexFind "^ssh://[^/]*:[0-9]+/" $repository | trimSuffix "/" | splitList ":" | last | default 22 }}}
{{- end }}
{{- range $stack := .Values.stacks | default (list .Values.stack) }}
{{- with $ }}
---
apiVersion: pulumi.com/v1
kind: Stack
metadata:
  name: {{ include "pic.stackObject" (list $ $stack) | quote }}
  namespace: {{ quote .Release.Namespace }}
spec:
  serviceAccountName: {{ .Release.Name }}-up
  projectRepo: {{ required "the mode operator needs operator.repository" .Values.operator.repository | quote }}
  branch: {{ quote .Values.operator.branch }}
  {{- with .Values.operator.repoDir }}
  repoDir: {{ quote . }}
  {{- end }}
  {{- with .Values.operator.gitAuth }}
  gitAuth: {{ toJson . }}
  {{- end }}
  shallow: true
  stack: {{ quote $stack }}
  backend: {{ required "the mode operator needs state.url" .Values.state.url | quote }}
  envRefs:
    {{- range $name, $source := print (include "pic.addresses" .) (include "pic.credentials" .) | fromYaml }}
    {{ $name }}:
      type: Secret
      secret: {{ pick $source "name" "key" | toJson }}
    {{- end }}
    # The guards run before a destroy or a refresh: see docs/pulumi-up.md.
    PULUMI_RUN_PROGRAM:
      type: Literal
      literal: {value: "true"}
    PULUMI_SKIP_CHECKPOINTS:
      type: Literal
      literal: {value: "true"}
  # What the program declares depends on the cluster, not on the commit alone.
  continueResyncOnCommitMatch: true
  resyncFrequencySeconds: 300
  # Only for the operator 2.7, which retries without end and would wait up to a day.
  retryMaxBackoffDurationSeconds: 900
  # pic's plan finds and repairs what others have changed.
  refresh: false
  runProgram: true
  # Deleting this object must not take hosts off the internet. `pic destroy` does that, guarded.
  destroyOnFinalize: false
  workspaceTemplate:
    spec:
      image: {{ include "pic.image" . | quote }}
      {{- include "pic.pullPolicy" .Values.image | nindent 6 }}
      podTemplate:
        metadata:
          labels: {{ include "pic.podLabels" . }}
          {{- include "pic.podAnnotations" . | nindent 10 }}
        spec: {{- include "pic.placement" . | nindent 10 }}
          {{- include "pic.affinity" (list . dict) | nindent 10 }}
          {{- with $ssh }}
          volumes:
            - name: known-hosts
              secret:
                secretName: {{ quote .sshPrivateKey.secret.name }}
                items: [{key: known_hosts, path: ssh_known_hosts}]
          {{- end }}
          initContainers:
            {{- if $ssh }}
            # The operator's own container, which clones the repository. Its image knows no host keys.
            - name: fetch
              volumeMounts:
                - {name: known-hosts, mountPath: /etc/ssh, readOnly: true}
            {{- end }}
            # It runs after the operator's own, which fetch the repository.
            - name: pic
              image: {{ include "pic.image" . | quote }}
              {{- include "pic.pullPolicy" .Values.image | nindent 14 }}
              command: [sh, /app/deploy/image/workspace.sh, /share/workspace]
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: share, mountPath: /share}
          containers:
            - name: pulumi
              # Not in envRefs, where a Secret cannot be optional.
              env: {{- include "pic.passphrase" . | nindent 16 }}
              envFrom:
                - configMapRef: {name: {{ .Release.Name }}-workspace}
                - secretRef: {name: {{ quote .Values.state.credentialsSecret }}, optional: true}
              resources: {{ toJson .Values.operator.resources }}
{{- end }}
{{- end }}
{{- end }}
