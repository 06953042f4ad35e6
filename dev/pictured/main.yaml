# The branch main in the pictures of `make pictures`.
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
