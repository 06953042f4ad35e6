config:
  pic:clusterId: 74a5fadf-e354-455d-a7e5-1e6b1e082cb7
  pic:namespaces:
  - t68b28979
  pic:tunnelNamespace: t68b28979
