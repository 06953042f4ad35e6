apiVersion: v1
kind: Namespace
metadata:
  name: gateway-api
---
apiVersion: v1
kind: Service
metadata:
  name: web
  namespace: gateway-api
spec:
  selector: {app: web}
  ports:
    - {port: 80}
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinOrganization
metadata:
  name: home
  namespace: gateway-api
spec:
  apiEndpoint: https://api.pangolin.example.com
  apiKeyRef: {name: pangolin-api, key: token}
  organizationId: home
  defaults: {defaultDomain: example.com}
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinTunnel
metadata:
  name: default
  namespace: gateway-api
spec:
  organizationRef: {name: home}
  siteName: default
  siteType: newt
