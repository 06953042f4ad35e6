config:
  pic:clusterId: 30427bda-5ffb-49e1-8478-3a4e3c8cfa26
  pic:tunnelNamespace: proxies-pangolin
  pic:registerNamespace: proxies-pangolin
  pic:stackId: 3838ebe2e784408a
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
  - ingress
  - httproute
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:45579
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
encryptionsalt: v1:tcplIpI0CO8=:v1:FIFUQdDXyPUr3sEF:7BurZzUnqJwDsTnCHkjIu7JGcs4hcg==
