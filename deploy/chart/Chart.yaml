apiVersion: v2
name: pic
description: Exposes Ingresses and HTTPRoutes through Pangolin, and registers them in Pi-hole.
type: application
version: 0.13.0
appVersion: 0.13.0
