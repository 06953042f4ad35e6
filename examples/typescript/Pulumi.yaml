name: shop
description: Exposes the Service shop behind Pangolin's login
runtime:
  name: nodejs
  options:
    packagemanager: npm
