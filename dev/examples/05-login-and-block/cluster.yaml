apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: pangolin
spec:
  controller: pangolin.ingress.k8s.io/pic
---
apiVersion: v1
kind: Namespace
metadata:
  name: login-and-block
