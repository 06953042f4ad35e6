name: pic
description: Exposes Kubernetes Ingresses through Pangolin
requiredPulumiVersion: ">=3.227.0"
runtime:
  name: python
  options:
    toolchain: pip
    virtualenv: .venv
stackConfigDir: stacks
options:
  # With a refresh, a plain `pulumi up` also repairs what a user has changed or deleted.
  refresh: always
plugins:
  providers:
    # The engine starts it only for stacks with the target pihole.
    - name: pihole
      path: plugins/pihole
    # The engine starts it only for stacks with the target pangolin-api.
    - name: pangolin
      path: plugins/pangolin
