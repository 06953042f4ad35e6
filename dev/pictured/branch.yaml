# The pull request in the pictures. It drops a login, adds a host and changes a path.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: admin
  namespace: apps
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
  name: shop
  namespace: apps
spec:
  ingressClassName: pangolin
  rules:
    - host: shop.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: shop, port: {number: 80}}}}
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
          - {path: /docs, pathType: Prefix, backend: {service: {name: wiki, port: {number: 80}}}}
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
