# What the cluster of `make demo` has before the first step. The Ingress is in the folder shop.
apiVersion: v1
kind: Namespace
metadata: {name: pic}
---
apiVersion: v1
kind: Namespace
metadata: {name: apps}
---
apiVersion: v1
kind: Service
metadata: {name: shop, namespace: apps}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: api, namespace: apps}
spec: {ports: [{port: 80}]}
---
# Only the last step needs these two, which belong to a Pangolin operator.
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinOrganization
metadata: {name: home, namespace: pic}
spec:
  apiEndpoint: https://api.pangolin.example.com
  apiKeyRef: {name: pangolin-api, key: token}
  organizationId: home
  defaults: {defaultDomain: example.com}
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinTunnel
metadata: {name: default, namespace: pic}
spec:
  organizationRef: {name: home}
  siteName: default
  siteType: newt
