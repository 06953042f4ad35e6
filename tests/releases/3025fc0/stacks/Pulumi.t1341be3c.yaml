config:
  pic:clusterId: 74a5fadf-e354-455d-a7e5-1e6b1e082cb7
  pic:namespaces:
  - t1341be3c
  pic:operatorLimit: 0
  pic:registerNamespace: t1341be3c
  pic:stackId: 2dc9e3d6638eb8fd
  pic:tunnelNamespace: t1341be3c
