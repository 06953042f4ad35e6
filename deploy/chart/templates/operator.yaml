{{- if eq .Values.mode "operator" }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Release.Name }}-up-auth-delegator
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:auth-delegator"}
subjects:
  - {kind: ServiceAccount, name: {{ .Release.Name }}-up, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: pulumi.com/v1
kind: Stack
metadata: {{- include "pic.named" (list $ (.Values.stack | lower | replace "_" "-")) | nindent 2 }}
spec:
  serviceAccountName: {{ .Release.Name }}-up
  projectRepo: {{ required "the mode operator needs operator.repository" .Values.operator.repository | quote }}
  branch: {{ quote .Values.operator.branch }}
  shallow: true
  stack: {{ quote .Values.stack }}
  backend: {{ required "the mode operator needs state.url" .Values.state.url | quote }}
  envRefs:
    {{- range $name, $source := include "pic.secrets" . | fromYaml }}
    {{ $name }}:
      type: Secret
      secret: {{ toJson $source }}
    {{- end }}
    # The guards run before the engine refreshes its state: see docs/operating.md.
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
          labels: {{ include "pic.labels" . }}
        spec:
          containers:
            - name: pulumi
              resources: {{ toJson .Values.operator.resources }}
{{- end }}
