# What the Pangolin operator would report. The tests apply it in its place.
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinOrganization
metadata:
  name: home
  namespace: one-host
status:
  status: Ready
  domains:
  - baseDomain: example.com
    configManaged: false
    domainId: d1
    failed: false
    tries: 0
    type: wildcard
    verified: true
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinTunnel
metadata:
  name: default
  namespace: one-host
status:
  status: Ready
