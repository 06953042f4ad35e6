# An example of a stack file. Do not deploy it, and do not call a stack "example": the command pic
# refuses that name, but Pulumi itself would read this file.
#
# To start, run `pic init --stack prod`. That creates stacks/Pulumi.prod.yaml with the id of your
# cluster. Then copy the lines you need from here. docs/settings.md lists every setting.
#
# Passwords do not belong in this file. pic reads them from the environment.
config:
  # The cluster that this stack may change: the uid of the namespace kube-system. pic init sets it.
  pic:clusterId: 00000000-0000-0000-0000-000000000000

  # Tells this stack from others with the same name. pic init makes it.
  pic:stackId: "0000000000000000"

  # Where pic remembers who has which host. Only the platform team may write there.
  # pic's roles for a schedule and for the watcher expect the namespace pic.
  pic:registerNamespace: pic

  # Where pic deploys hosts. pangolin-api is Pangolin's Integration API, and is recommended. With
  # [pangolin-api, pihole], Ingresses can get local DNS records as well: see docs/pihole.md.
  pic:targets: [pangolin-api]

  # The URL of the Integration API, and the id of your organisation.
  # The API key comes from the environment variable PANGOLIN_API_KEY.
  pic:pangolinUrl: https://pangolin.example.com/api/v1/integration
  pic:pangolinOrg: home

  # "one" if a single team has the cluster, such as in a home lab: then hosts move between namespaces
  # without an acknowledgement. The default protects the hosts of each namespace from the others.
  # Set both lines. With the first alone, hosts can also lose their login without approval.
  # pic:tenants: one
  # pic:maxWeakened: 0

  # Deploys what a new or changed annotation asks for, such as a further user, without an approval.
  # pic:autoApprove: explicit

  # Exposes no new host or path if pic cannot be sure of its protection. Stricter than the default.
  pic:foreignProtection: hold

  # The kubeconfig context. Without it, pic uses the current context.
  # pic:context: prod-cluster

  # Which Ingresses pic exposes, by class. These two patterns are the default.
  pic:ingressClasses: [pangolin, pangolin-*]

  # Where pic reads Ingresses and Services. Without it, pic reads all namespaces.
  # pic:namespaces: [shop, blog]

  # The Pangolin site for class "pangolin".
  pic:defaultTunnel: default

  # Class "pangolin-eu" uses the site "eu", unless you map it to another one.
  # pic:tunnelClassMapping: {eu: frankfurt}

  # Which hosts each namespace may use. Without it, every namespace may use every host.
  # Once you set it, a namespace that is not in the map may use none.
  # pic:hostPolicy:
  #   shop: [shop.example.com, "*.shop.example.com"]
  #   blog: [blog.example.com]

  # pic holds what would remove more hosts than this within 24 hours, in one namespace or in all. The
  # larger of the two limits counts: with these values 5 hosts, and 20 hosts out of 100.
  pic:maxRemovals: 5
  pic:maxRemovalRatio: 0.2

  # The URL of Pi-hole, and the address for its records: that of your ingress controller.
  # The password comes from the environment variable PIHOLE_PASSWORD.
  # pic:piholeUrl: http://192.168.1.2
  # pic:piholeTargetIp: 192.168.1.10

  # Only for the Pangolin operator, which is the target pangolin: see docs/operator.md.
  # The namespace of your PangolinTunnels. Only the platform team should be able to write there.
  # pic:tunnelNamespace: pangolin

  # Where else pic looks for a PangolinTunnel. "." is the namespace of the Ingress.
  # pic:tunnelNamespaces: [partners, "."]
