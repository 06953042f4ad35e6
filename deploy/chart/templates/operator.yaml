{{- if eq .Values.mode "operator" }}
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
  shallow: true
  stack: {{ quote $stack }}
  backend: {{ required "the mode operator needs state.url" .Values.state.url | quote }}
  envRefs:
    {{- range $name, $source := include "pic.secrets" . | fromYaml }}
    {{ $name }}:
      type: Secret
      secret: {{ toJson $source }}
    {{- end }}
    # The guards run before the engine refreshes its state: see docs/commands.md.
    PULUMI_RUN_PROGRAM:
      type: Literal
      literal: {value: "true"}
    PULUMI_SKIP_CHECKPOINTS:
      type: Literal
      literal: {value: "true"}
  # What the program declares depends on the cluster, not on the commit alone.
  continueResyncOnCommitMatch: true
  resyncFrequencySeconds: 300
  # The default is a day, which is too long for a host that waits to be exposed.
  retryMaxBackoffDurationSeconds: 900
  # Pulumi.yaml already asks for the refresh.
  refresh: false
  runProgram: true
  # Deleting this object must not take hosts off the internet. `pic destroy` does that, guarded.
  destroyOnFinalize: false
  workspaceTemplate:
    spec:
      image: {{ include "pic.image" . | quote }}
      podTemplate:
        metadata:
          labels: {{ include "pic.podLabels" . }}
        spec: {{- include "pic.placement" . | nindent 10 }}
          initContainers:
            # It runs after the operator's own, which fetch the repository.
            - name: pic
              image: {{ include "pic.image" . | quote }}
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
