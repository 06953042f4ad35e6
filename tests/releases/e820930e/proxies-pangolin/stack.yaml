config:
  pic:clusterId: 0bbb87b6-ba8c-437b-a52e-ae9f04493c65
  pic:tunnelNamespace: proxies-pangolin
  pic:registerNamespace: proxies-pangolin
  pic:stackId: d28beebc2a646a7b
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:targets:
  - pangolin
  pic:sources:
  - ingress
  - httproute
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:controllers:
  - class: traefik
    service: proxies-pangolin-2/traefik:80
  - class: nginx
    service: proxies-pangolin-2/nginx:80
  pic:gateways:
  - gateway: proxies-pangolin-2/traefik
    target: gateway
    service: traefik:80
    status: ignore
  - gateway: proxies-pangolin-2/envoy
    target: gateway
    status: ignore
  - gateway: proxies-pangolin-2/bypassed
    status: ignore
encryptionsalt: v1:wfAi+H0XGV8=:v1:00236Q7F9K+F4FKy:Hjud+B0RqwUsNvpUlM5Smd3CRziKlA==
