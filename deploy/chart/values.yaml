# docs/install-with-helm.md and docs/deploying.md explain the chart. Put no secret here: Helm stores
# the values with each release. If a value has no effect with your other values, the chart refuses it,
# or names it in a warning at the end of Helm's output.

# For `condition: pic.enabled` in a chart that depends on this one.
enabled: true

# With url and org, the pod creates its own stack and site, and the chart runs newt. The API key is
# in the Secret pangolinApi.secret, under the entry key.
pangolin:
  # The URL of the dashboard, such as https://pangolin.example.com. Its host name becomes the address
  # of each Ingress, except on Pangolin Cloud. settings.ingressStatus sets another address.
  url: ""
  # The URL of the Integration API, if it has a host of its own, as before Pangolin 1.29. The default
  # is url with /api/v1/integration at its end.
  apiUrl: ""
  # The id of the organisation.
  org: ""
  # The certificate of a private authority that has signed Pangolin's: --set-file pangolin.ca=ca.crt.
  ca: ""

# The settings of docs/settings.md, without "pic:", such as defaultLogin: true. With pangolin.url or
# any setting, the pod creates its own stack. With neither, you bring the stack: see stackFile.
# Without pangolin.url, the settings choose the targets, unless you list them in targets:
#   tunnelNamespace and defaultTunnel   an operator of Pangolin
#   piholeUrl and piholeTargetIp        Pi-hole, with the password in the Secret pihole.secret
# The permissions, the open ports and the IngressClasses follow from the settings.
# The values pangolin and site replace the settings pangolinUrl, pangolinOrg, pangolinCa and
# defaultTunnel. The register is always in the namespace of the release. A second release in one
# cluster needs its own name, namespace and settings.namespaces.
# To convert a release that has a stack file, move its settings here, with stackId as a quoted
# string, and set site.create: false and site.name.
settings: {}

site:
  # With false, pic uses the existing site site.name, and you run its newt yourself.
  create: true
  # The default is the name of the release. Each cluster of an organisation needs its own.
  name: ""
  # With 2, each host also gets the site NAME-2, and stays up while one newt restarts. If you lower
  # the count or change the name, delete the old site in the dashboard afterwards, and its Secret.
  count: 1

# newt connects each site. Kubernetes restarts a newt that stays disconnected for five minutes, or
# does not connect within eleven. At its start, newt asks its makers whether there is an update.
newt:
  image:
    repository: fosrl/newt
    tag: 1.23.0
    digest: ""
    # As image.pullPolicy.
    pullPolicy: ""
  # More variables, such as LOG_LEVEL. Without private hosts, you can set DISABLE_CLIENTS: "true".
  # A value is a text, or {valueFrom: …} as in a container's env, such as a secretKeyRef.
  # They win over the chart's PANGOLIN_ENDPOINT, SSL_CERT_FILE and DISABLE_SSH: "true".
  # NEWT_ID, NEWT_SECRET, CONFIG_FILE and HEALTH_FILE belong to the chart.
  env: {}
  # More labels and annotations for newt's pods.
  labels: {}
  annotations: {}
  resources:
    requests: {cpu: 50m, memory: 128Mi}
    limits: {memory: 256Mi}

# watch: a resident watcher. cronjob: `pic up` on a schedule. operator: a Stack for the Pulumi
# Kubernetes Operator. pipeline: no pod, only the read-only account.
mode: watch

# The image of pic. A released chart names the published image. In a checkout, name the one that you
# have built. The default tag is the appVersion of the chart.
image:
  repository: pic
  tag: ""
  digest: ""
  # Always, IfNotPresent or Never. Empty leaves it to Kubernetes, which pulls a tag only once, unless
  # it is latest. So give each build a new tag, or set Always.
  pullPolicy: ""

# NAME, or ORG/NAME in Pulumi Cloud. Clusters that share a state.url need different names.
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
    # auto is true if the pod creates its own stack and state.url is not set, or with existingClaim.
    enabled: auto
    size: 2Gi
    storageClass: ""
    # A PersistentVolumeClaim of your own, in place of RELEASE-state. pod.user must be able to write to it.
    existingClaim: ""

watch:
  # One watcher acts. The others wait for the Lease. More than one needs a state outside a volume.
  replicas: 1
  resources:
    # The requests cover the idle watcher, and the limits a run, both with 1,000 hosts. A run that
    # exceeds the limit ends the whole pod with OOMKilled. Above about 2,000 hosts, raise the limit
    # and pod.goMemoryLimit.
    requests: {cpu: 100m, memory: 192Mi}
    limits: {cpu: "2", memory: 1Gi}

# If the pod creates its own stack, each install and upgrade also starts a Job that checks the values and
# creates the sites. Helm waits for it with --wait --wait-for-jobs. Hosts come with the first scheduled run.
cronjob:
  schedule: "*/10 * * * *"
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {cpu: "2", memory: 1Gi}

operator:
  # The Git repository with stacks/Pulumi.STACK.yaml. The program comes from the image.
  repository: ""
  branch: main
  # The folder of the repository that contains stacks. Empty means its root.
  repoDir: ""
  # For a private repository, as in a Stack: one of accessToken, basicAuth, githubApp and sshAuth,
  # from Secrets only. For example: accessToken: {type: Secret, secret: {name: pic-git, key: token}}.
  # With sshAuth, the Secret of the private key also needs the key known_hosts.
  gitAuth: {}
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {cpu: "2", memory: 2Gi}

serviceAccount:
  # For the account of the mode, such as eks.amazonaws.com/role-arn for workload identity.
  annotations: {}

# The pods of pic, in every mode that has one.
pod:
  # More labels, such as azure.workload.identity/use: "true".
  labels: {}
  annotations: {}
  # The uid and gid. With auto the cluster chooses them, as OpenShift does, and those of newt too.
  user: 65532
  # More flags for pic, such as --allow-held. Not for the mode operator.
  extraArgs: []
  # A third of the memory limit. Not for the mode operator.
  goMemoryLimit: 300MiB
  # The rest are fields of a pod's spec, and also apply to newt.
  imagePullSecrets: []
  nodeSelector: {}
  tolerations: []
  # Two watchers, or two newts, prefer different nodes, unless you give a podAntiAffinity.
  affinity: {}
  priorityClassName: ""
  # For example: [{ip: 192.0.2.10, hostnames: [pangolin.example.com]}].
  hostAliases: []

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
  # For pic:controllers, whichever controller it names.
  traefik: false
  # For pic:ingressStatus.
  ingressStatus: false
  # For pic:readSecrets. It grants get on every Secret in appNamespaces, or else in the cluster.
  readSecrets: false

# For pihole in pic:targets. The Secret has the keys url and password. With settings.piholeUrl, it
# needs only password. A new password takes effect without a restart.
pihole:
  enabled: false
  secret: pic-pihole

# For pangolin-api in pic:targets. The Secret has the keys url, org and key. With pangolin.url,
# it needs only key. A new key takes effect without a restart.
pangolinApi:
  enabled: false
  secret: pic-pangolin

# The list of IngressClasses to create. Leave out those that exist. If the pod creates its own stack,
# auto means those that settings.ingressClasses names, or else pangolin. For Pi-hole alone, and if you
# bring the stack, it means none.
ingressClasses: auto

networkPolicy:
  enabled: true
  # Outgoing TCP ports besides 443, 6443, 8443 and 16443: that of your API server, of your own S3
  # server, or of the node's agent for workload identity. If a server is reached through a Service or
  # an ingress controller of this cluster, list the port of its pod.
  extraPorts: []
  # The namespaces that may read health and metrics. Empty means all.
  metricsNamespaces: []

# For the mode watch. The mode operator has only alerts.
monitoring:
  # A ServiceMonitor and alerts. They need the Prometheus operator.
  enabled: false
  # The labels by which your Prometheus selects both.
  labels: {}
  # A ConfigMap with the Grafana dashboard.
  dashboard: false
