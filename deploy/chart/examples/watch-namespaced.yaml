# The stack needs pic:namespaces [apps] and pic:tunnelNamespace tunnels.
rbac:
  appNamespaces: [apps]
  tunnelNamespaces: [tunnels]
