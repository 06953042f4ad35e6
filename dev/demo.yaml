# What `make demo` creates besides the Ingresses of dev/try.
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata: {name: pangolin}
spec: {controller: pangolin.ingress.k8s.io/pic}
---
apiVersion: v1
kind: Namespace
metadata: {name: pangolin}
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinOrganization
metadata: {name: home, namespace: pangolin}
spec:
  apiEndpoint: https://api.pangolin.example.com
  apiKeyRef: {name: pangolin-api, key: token}
  organizationId: home
  defaults: {defaultDomain: example.com}
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinTunnel
metadata: {name: default, namespace: pangolin}
spec:
  organizationRef: {name: home}
  siteName: default
  siteType: newt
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
metadata: {name: admin, namespace: apps}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: wiki, namespace: apps}
spec: {ports: [{port: 80}]}
