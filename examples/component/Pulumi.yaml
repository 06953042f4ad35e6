name: infra
description: A shop in Kubernetes, which pic exposes behind Pangolin's login
runtime:
  name: python
  options:
    toolchain: pip
    virtualenv: .venv
