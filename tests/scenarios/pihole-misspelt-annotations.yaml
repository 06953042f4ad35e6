what: An unknown annotation below pihole.io is reported. If it reads like hosts or target-ip, the Ingress gets no record.
area: pihole
settings: {targets: [pihole], piholeTargetIp: 10.0.0.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web0
    namespace: shop
    uid: uid-web0
    annotations:
      pihole.io/registered: "true"
  spec:
    ingressClassName: nginx
    rules:
    - host: h0.lan
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web1
    namespace: shop
    uid: uid-web1
    annotations:
      pihole.io/register: "true"
      pihole.io/host: nas.lan
  spec:
    ingressClassName: nginx
    rules:
    - host: h1.lan
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web2
    namespace: shop
    uid: uid-web2
    annotations:
      pihole.io/register: "true"
      pihole.io/targetip: 10.0.0.9
  spec:
    ingressClassName: nginx
    rules:
    - host: h2.lan
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web3
    namespace: shop
    uid: uid-web3
    annotations:
      pihole.io/register: "true"
      pi-hole.io/hosts: nas.lan
  spec:
    ingressClassName: nginx
    rules:
    - host: h3.lan
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web4
    namespace: shop
    uid: uid-web4
    annotations:
      pi-hole.io/register: "true"
  spec:
    ingressClassName: nginx
    rules:
    - host: h4.lan
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web5
    namespace: shop
    uid: uid-web5
    annotations:
      pihole.io/register: "true"
      pihole.io/zzz: x
  spec:
    ingressClassName: nginx
    rules:
    - host: h5.lan
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web6
    namespace: shop
    uid: uid-web6
    labels:
      pihole.io/target-ip: "x"
    annotations:
      pihole.io/register: "true"
  spec:
    ingressClassName: nginx
    rules:
    - host: h6.lan
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web7
    namespace: shop
    uid: uid-web7
    annotations:
      pihole.io/register: true
      pihole/ip: 10.0.0.9
  spec:
    ingressClassName: nginx
    rules:
    - host: h7.lan
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web8
    namespace: shop
    uid: uid-web8
    annotations:
      pihole.io/register: "true"
  spec:
    ingressClassName: nginx
    rules:
    - host: h8.lan
      http:
        paths:
        - path: '/'
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources: []
  records:
  - host: h5.lan
    ip: 10.0.0.1
    owners:
    - namespace: shop
      name: web5
  - host: h6.lan
    ip: 10.0.0.1
    owners:
    - namespace: shop
      name: web6
  - host: h8.lan
    ip: 10.0.0.1
    owners:
    - namespace: shop
      name: web8
  notices:
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web0}
    host: null
    hosts: [h0.lan]
    mentions: [pihole.io/registered]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web1}
    host: null
    hosts: [h1.lan]
    mentions: [pihole.io/host]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web2}
    host: null
    hosts: [h2.lan]
    mentions: [pihole.io/targetip]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web3}
    host: null
    hosts: [h3.lan]
    mentions: [pi-hole.io/hosts]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web4}
    host: null
    hosts: [h4.lan]
    mentions: [pi-hole.io/register]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web5}
    host: null
    hosts: [h5.lan]
    mentions: [pihole.io/zzz, target-ip]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web6}
    host: null
    hosts: [h6.lan]
    mentions: [pihole.io/target-ip]
  - level: Warning
    reason: AnnotationNotText
    object: {kind: Ingress, namespace: shop, name: web7}
    host: null
    hosts: [h7.lan]
    mentions: [pihole.io/register]
  - level: Warning
    reason: UnknownAnnotation
    object: {kind: Ingress, namespace: shop, name: web7}
    host: null
    hosts: [h7.lan]
    mentions: [pihole/ip]
