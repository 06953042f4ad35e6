what: Without the target pihole there are no records, and one remark says so.
area: pihole
manifests: |
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: web
    namespace: shop
    uid: uid-web
    annotations: {pihole.io/register: 'true'}
  spec:
    ingressClassName: nginx
    rules:
    - host: a.example.net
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
  - level: Normal
    reason: ObjectIgnored
    object: {kind: Ingress, namespace: shop, name: web}
    host: null
    mentions: ['pic:targets']
