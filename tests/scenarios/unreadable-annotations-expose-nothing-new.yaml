what: A new host is not exposed while an annotation that shapes it cannot be read.
area: annotations
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: a
    namespace: shop
    uid: uid-a
    annotations: {pangolin.ingress.k8s.io/backend-scheme: ftp}
  spec:
    ingressClassName: pangolin
    rules:
    - host: a.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: b
    namespace: shop
    uid: uid-b
    annotations: {pangolin.ingress.k8s.io/path-regex: some}
  spec:
    ingressClassName: pangolin
    rules:
    - host: b.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: c
    namespace: shop
    uid: uid-c
    annotations: {pangolin.ingress.k8s.io/domain-name: '*.net'}
  spec:
    ingressClassName: pangolin
    rules:
    - host: c.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: d
    namespace: shop
    uid: uid-d
    annotations: {pangolin.ingress.k8s.io/subdomain: ''}
  spec:
    ingressClassName: pangolin
    rules:
    - host: d.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: e
    namespace: shop
    uid: uid-e
    annotations: {pangolin.ingress.k8s.io/tunnel-name: ' '}
  spec:
    ingressClassName: pangolin
    rules:
    - host: e.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: a}
    host: null
    hosts: [a.example.net]
    mentions: [pangolin.ingress.k8s.io/backend-scheme]
  - level: Warning
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: b}
    host: null
    hosts: [b.example.net]
    mentions: [pangolin.ingress.k8s.io/path-regex]
  - level: Warning
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: c}
    host: null
    hosts: [c.example.net]
    mentions: [pangolin.ingress.k8s.io/domain-name]
  - level: Warning
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: d}
    host: null
    hosts: [d.example.net]
    mentions: [pangolin.ingress.k8s.io/subdomain]
  - level: Warning
    reason: InvalidAnnotation
    object: {kind: Ingress, namespace: shop, name: e}
    host: null
    hosts: [e.example.net]
    mentions: [pangolin.ingress.k8s.io/tunnel-name]
