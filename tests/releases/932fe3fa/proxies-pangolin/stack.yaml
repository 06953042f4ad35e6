config:
  pic:clusterId: ea04ead9-fdd6-4e01-9a9c-56cd18e60c6a
  pic:tunnelNamespace: proxies-pangolin
  pic:registerNamespace: proxies-pangolin
  pic:stackId: 4e392a956e4faa14
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
  - ingress
  - httproute
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:37631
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
encryptionsalt: v1:qPzApeFxsYo=:v1:UJFokIsT44sAOzXZ:VXvi4/GbS0bDQha9LbZkMOxjb8NesQ==
