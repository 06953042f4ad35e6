config:
  pic:clusterId: 3055ce38-2d3c-474e-a6ae-ec6bacd53106
  pic:tunnelNamespace: proxies-pangolin-api
  pic:registerNamespace: proxies-pangolin-api
  pic:stackId: dc325b510b86719d
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
  - ingress
  - httproute
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:35081
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:40377
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:readSecrets: true
  pic:controllers:
  - class: traefik
    service: proxies-pangolin-api-2/traefik:443
  - class: nginx
    service: proxies-pangolin-api-2/nginx:443
  pic:gateways:
  - gateway: proxies-pangolin-api-2/traefik
    target: gateway
    service: traefik:80
    status: ignore
  - gateway: proxies-pangolin-api-2/envoy
    target: gateway
    status: ignore
  - gateway: proxies-pangolin-api-2/bypassed
    status: ignore
encryptionsalt: v1:4HF+q7GMWnc=:v1:j5aF3rXZ2DDTG6vO:W2DDr453wbuNAVXuAT0Ohv9dV0GDmA==
