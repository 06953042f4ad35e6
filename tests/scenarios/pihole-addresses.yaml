what: target-ip is an IPv4 address, optionally a comma and an IPv6 address. Any other value is reported
  and gets no record.
area: pihole
settings: {targets: [pangolin, pihole], piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations:
      pihole.io/register: 'true'
      pihole.io/target-ip: ' 192.0.2.9 , 2001:DB8::9'
  spec:
    ingressClassName: nginx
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
    annotations:
      pihole.io/register: 'true'
      pihole.io/target-ip: 2001:db8::9
  spec:
    ingressClassName: nginx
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
    annotations:
      pihole.io/register: 'true'
      pihole.io/target-ip: 192.0.2.300
  spec:
    ingressClassName: nginx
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
    annotations:
      pihole.io/register: 'true'
      pihole.io/target-ip: 2001:db8::9,192.0.2.9
  spec:
    ingressClassName: nginx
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
    annotations: {pihole.io/register: 'true', pihole.io/target-ip: ''}
  spec:
    ingressClassName: nginx
    rules:
    - host: e.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: f
    namespace: shop
    uid: uid-f
    annotations:
      pihole.io/register: 'true'
      pihole.io/target-ip: 192.0.2.9,fe80::1%eth0
  spec:
    ingressClassName: nginx
    rules:
    - host: f.example.net
      http:
        paths:
        - path: /
          pathType: Prefix
          backend: {service: {name: web, port: {number: 80}}}
plan:
  version: 1
  resources: []
  records:
  - host: a.example.net
    ip: 192.0.2.9
    owners:
    - {namespace: shop, name: web}
  - host: a.example.net
    ip: 2001:db8::9
    owners:
    - {namespace: shop, name: web}
  notices:
  - level: Warning
    reason: InvalidTargetIP
    object: {kind: Ingress, namespace: shop, name: b}
    host: null
    hosts: [b.example.net]
    mentions: [pihole.io/target-ip, '2001:db8::9']
  - level: Warning
    reason: InvalidTargetIP
    object: {kind: Ingress, namespace: shop, name: c}
    host: null
    hosts: [c.example.net]
    mentions: [pihole.io/target-ip, 192.0.2.300]
  - level: Warning
    reason: InvalidTargetIP
    object: {kind: Ingress, namespace: shop, name: d}
    host: null
    hosts: [d.example.net]
    mentions: [pihole.io/target-ip, '2001:db8::9', 192.0.2.9]
  - level: Warning
    reason: InvalidTargetIP
    object: {kind: Ingress, namespace: shop, name: e}
    host: null
    hosts: [e.example.net]
    mentions: [pihole.io/target-ip]
  - level: Warning
    reason: InvalidTargetIP
    object: {kind: Ingress, namespace: shop, name: f}
    host: null
    hosts: [f.example.net]
    mentions: [pihole.io/target-ip, 192.0.2.9, 'fe80::1%eth0']
