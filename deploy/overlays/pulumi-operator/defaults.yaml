# A plain `pulumi up` wants the variable even for a stack without a passphrase. A Secret wins over it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: pic-workspace
  namespace: pic
data:
  PULUMI_CONFIG_PASSPHRASE: ""
  # Each pod has a new clone. If its stack file has no salt, keep the one of the state.
  PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER: "true"
