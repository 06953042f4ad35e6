config:
  pic:clusterId: 2ed0b6a8-fac5-4c39-b540-9223becb76a1
  pic:tunnelNamespace: proxies-pangolin-api
  pic:registerNamespace: proxies-pangolin-api
  pic:stackId: 56cca7c7d2fddbcf
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
  - ingress
  - httproute
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:43929
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:43883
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
encryptionsalt: v1:ZUq778XlY4o=:v1:7yfrOd98Wha18Yd/:NN9CyIzM4N4QgumpKEJxv/PxWLCHHg==
