what: MicroK8s writes 127.0.0.1 into each status. The remedy is to name the real address, not to allow loopback.
source: https://github.com/canonical/microk8s/issues/1962
settings:
  targets:
  - pihole
  tenants: one
  controllers:
  - class: nginx
    service: ingress-nginx/controller:443
  piholeUrl: http://pihole.example.com
manifests: |
  apiVersion: v1
  kind: Service
  metadata:
    name: web
    namespace: apps
  spec:
    ports:
    - name: http
      port: 80
  ---
  apiVersion: v1
  kind: Service
  metadata:
    name: controller
    namespace: ingress-nginx
  spec:
    ports:
    - name: http
      port: 80
    - name: https
      port: 443
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: nas
    namespace: apps
    annotations:
      pihole.io/register: 'true'
  spec:
    ingressClassName: nginx
    rules:
    - host: nas.example.com
      http:
        paths:
        - path: /
          pathType: Prefix
          backend:
            service:
              name: web
              port:
                number: 80
  status:
    loadBalancer:
      ingress:
      - ip: 127.0.0.1
expect:
  records: {}
  notices:
  - object: apps/nas
    reason: InvalidTargetIP
    mentions: pic:piholeTargetIp
