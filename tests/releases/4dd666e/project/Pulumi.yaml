name: pic
description: Exposes Kubernetes Ingresses through Pangolin
runtime:
  name: python
  options:
    toolchain: pip
    virtualenv: .venv
stackConfigDir: stacks
options:
  # A plain `pulumi up` also repairs what was changed or deleted by hand.
  refresh: always
plugins:
  providers:
    # Started by the engine for stacks with the target pihole only.
    - name: pihole
      path: plugins/pihole
