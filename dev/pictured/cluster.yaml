# The cluster in the pictures of `make pictures`. All its Ingresses are deployed.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
  namespace: apps
  annotations:
    pangolin.ingress.k8s.io/sso: "true"
spec:
  ingressClassName: pangolin
  rules:
    - host: admin.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: admin, port: {number: 8080}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: blog
  namespace: apps
spec:
  ingressClassName: pangolin
  rules:
    - host: blog.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: blog, port: {number: 80}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: git
  namespace: tools
  annotations:
    pangolin.ingress.k8s.io/sso: "true"
spec:
  ingressClassName: pangolin
  rules:
    - host: git.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: gitea, port: {number: 3000}}}}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: wiki
  namespace: apps
  annotations:
    pangolin.ingress.k8s.io/sso: "true"
spec:
  ingressClassName: pangolin
  rules:
    - host: wiki.example.com
      http:
        paths:
          - {path: /w, pathType: Prefix, backend: {service: {name: wiki, port: {number: 80}}}}
---
apiVersion: v1
kind: Service
metadata: {name: admin, namespace: apps}
spec: {ports: [{port: 8080}]}
---
apiVersion: v1
kind: Service
metadata: {name: blog, namespace: apps}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: shop, namespace: apps}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: wiki, namespace: apps}
spec: {ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
metadata: {name: gitea, namespace: tools}
spec: {ports: [{port: 3000}]}
---
apiVersion: v1
kind: Service
metadata: {name: grafana, namespace: tools}
spec: {ports: [{port: 3000}]}
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinTunnel
metadata: {name: default, namespace: pangolin}
spec:
  organizationRef: {name: home, namespace: pangolin}
status: {status: Ready}
---
apiVersion: tunnel.pangolin.io/v1alpha1
kind: PangolinOrganization
metadata: {name: home, namespace: pangolin}
status:
  domains:
    - {domainId: domain1, baseDomain: example.com, verified: true}
