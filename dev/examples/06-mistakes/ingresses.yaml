# EmptyHost: a rule without a host has no public name.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: rule-without-host
  namespace: mistakes
spec:
  ingressClassName: pangolin
  rules:
    - http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}
    - host: beside-no-host.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}
---
# InvalidHost: Pangolin cannot expose a wildcard.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: wildcard-host
  namespace: mistakes
spec:
  ingressClassName: pangolin
  rules:
    - host: "*.example.com"
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}
    - host: beside-wildcard.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}
---
# UnknownAnnotation: the correct name is tunnel-name. An unknown key refuses a new public host.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: unknown-annotation
  namespace: mistakes
  annotations:
    pangolin.ingress.k8s.io/tunel-name: "lab"
spec:
  ingressClassName: pangolin
  rules:
    - host: unknown-annotation.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}
---
# BackendInvalid: the Service has no port with that name.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: missing-named-port
  namespace: mistakes
spec:
  ingressClassName: pangolin
  rules:
    - host: missing-port.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: app, port: {name: metrics}}}}
---
# BackendNotFound: the Integration API closes the path. An operator cannot, so pic refuses the host.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: missing-service
  namespace: mistakes
spec:
  ingressClassName: pangolin
  rules:
    - host: missing-service.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}
          - {path: /old, pathType: Prefix, backend: {service: {name: retired, port: {number: 80}}}}
---
# InvalidPath: a backtick would end the rule of the proxy early.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: path-with-backtick
  namespace: mistakes
spec:
  ingressClassName: pangolin
  rules:
    - host: backtick.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}
          - {path: "/a`b", pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}
---
# TunnelNotFound: no tunnel has that name.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: missing-tunnel
  namespace: mistakes
  annotations:
    pangolin.ingress.k8s.io/tunnel-name: "nowhere"
spec:
  ingressClassName: pangolin
  rules:
    - host: missing-tunnel.example.com
      http:
        paths:
          - {path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}
