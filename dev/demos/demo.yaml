# The applications of `make demo`: a public shop, and an admin page with a login.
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
metadata: {name: admin, namespace: apps}
spec: {ports: [{port: 80}]}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: shop, namespace: apps}
spec:
  ingressClassName: pangolin
  rules:
    - host: shop.example.com
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: shop, port: {number: 80}}}}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
  namespace: apps
  annotations:
    pangolin.ingress.k8s.io/sso-roles: Member
spec:
  ingressClassName: pangolin
  rules:
    - host: admin.example.com
      http:
        paths: [{path: /, pathType: Prefix, backend: {service: {name: admin, port: {number: 80}}}}]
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
