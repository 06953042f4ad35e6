name: shop
description: Exposes the Service shop behind Pangolin's login
runtime:
  name: python
  options:
    toolchain: pip
    virtualenv: .venv
