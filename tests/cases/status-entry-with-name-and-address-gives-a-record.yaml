what: An entry of the status may have both a name and an address. The record gets the address.
source: written for this case
settings:
  targets:
  - pihole
  tenants: one
  controllers:
  - class: traefik
    service: kube-system/traefik:443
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
    name: traefik
    namespace: kube-system
  spec:
    ports:
    - name: web
      port: 80
      targetPort: web
    - name: websecure
      port: 443
      targetPort: websecure
  ---
  apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    name: nas
    namespace: apps
    annotations:
      pihole.io/register: 'true'
  spec:
    ingressClassName: traefik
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
      - ip: 192.168.1.10
        hostname: lb.example.com
expect:
  records:
    nas.example.com: 192.168.1.10
