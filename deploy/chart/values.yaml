# docs/deploying.md explains the chart. Put no secret here: Helm stores the values with each release.

# watch: a resident watcher. cronjob: `pic up` on a schedule. operator: a Stack for the Pulumi
# Kubernetes Operator. pipeline: no pod, only the read-only account.
mode: watch

# The image that you build from deploy/Containerfile. The default tag is the appVersion of the chart.
image:
  repository: pic
  tag: ""
  digest: ""

# NAME, or ORG/NAME in Pulumi Cloud.
stack: prod
# For the mode operator: one Stack object for each of these names, in the place of `stack`.
stacks: []
# The text of the stack file: --set-file stackFile=stacks/Pulumi.prod.yaml. A change restarts the
# watcher. Leave it empty if the Secret has the file.
stackFile: ""

# An optional Secret. It has the key passphrase if the stack has one. It may have the keys backend and
# Pulumi.STACK.yaml, which win over the values.
secret: pic-secrets

state:
  # PULUMI_BACKEND_URL, without a password. Leave it empty if the Secret has the URL.
  url: ""
  # An optional Secret. Each key becomes a variable, such as AWS_ACCESS_KEY_ID, PGPASSWORD or
  # PULUMI_ACCESS_TOKEN.
  credentialsSecret: pic-backend-credentials
  # Opens port 5432. A url of PostgreSQL opens it too.
  postgres: false
  # Keeps the state in a volume, which stays after `helm uninstall`.
  volume:
    enabled: false
    size: 2Gi
    storageClass: ""

watch:
  # One watcher acts. The others wait for the Lease.
  replicas: 1
  resources:
    requests: {cpu: 10m, memory: 32Mi}
    limits: {cpu: "2", memory: 1Gi}

cronjob:
  schedule: "*/10 * * * *"
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {cpu: "2", memory: 1Gi}

operator:
  # The Git repository with stacks/Pulumi.STACK.yaml. The program comes from the image.
  repository: ""
  branch: main
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {cpu: "2", memory: 2Gi}

serviceAccount:
  # For the account of the mode, such as eks.amazonaws.com/role-arn for workload identity.
  annotations: {}

# The mode operator ignores extraArgs and goMemoryLimit.
pod:
  # More labels, such as azure.workload.identity/use: "true".
  labels: {}
  # The uid and gid. With auto the cluster chooses them, as OpenShift does.
  user: 65532
  # More flags for pic, such as --allow-held.
  extraArgs: []
  # A third of the memory limit.
  goMemoryLimit: 300MiB
  imagePullSecrets: []
  nodeSelector: {}
  tolerations: []

rbac:
  # More accounts, for pipelines: preview, up.
  extraAccounts: []
  # Grants the roles only in these namespaces. Empty means all. Match pic:namespaces,
  # pic:tunnelNamespace and pic:tunnelNamespaces.
  appNamespaces: []
  tunnelNamespaces: []
  # For "" in pic:ingressClasses.
  defaultClass: false
  # For httproute in pic:sources.
  gatewayApi: false
  # pic:controllers has Traefik.
  traefik: false
  # For pic:ingressStatus.
  ingressStatus: false
  # For pic:readSecrets. It grants get on every Secret in appNamespaces, or else in the cluster.
  readSecrets: false

# For pihole in pic:targets. The Secret has the keys url and password.
pihole:
  enabled: false
  secret: pic-pihole

# For pangolin-api in pic:targets. The Secret has the keys url, org and key.
pangolinApi:
  enabled: false
  secret: pic-pangolin

# The IngressClasses to create. Leave out those that exist.
ingressClasses: []

networkPolicy:
  enabled: true
  # Outgoing TCP ports besides 443, 6443, 8443 and 16443: that of your API server, of your own S3
  # server, or of the node's agent for workload identity.
  extraPorts: []
  # The namespaces that may read health and metrics. Empty means all.
  metricsNamespaces: []

# For the mode watch.
monitoring:
  # A ServiceMonitor and alerts. They need the Prometheus operator.
  enabled: false
  # The labels by which your Prometheus selects both.
  labels: {}
  # A ConfigMap with the Grafana dashboard.
  dashboard: false
