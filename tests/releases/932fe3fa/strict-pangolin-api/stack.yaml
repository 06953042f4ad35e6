config:
  pic:clusterId: 5d1e1e97-49b1-4fb1-a799-0dfd29b7e76d
  pic:tunnelNamespace: strict-pangolin-api
  pic:registerNamespace: strict-pangolin-api
  pic:stackId: 7ecf114e9145e3c4
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
  - ingress
  - httproute
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:37787
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:36103
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:readSecrets: true
  pic:controllers:
  - class: traefik
    service: strict-pangolin-api-2/traefik:443
  - class: nginx
    service: strict-pangolin-api-2/nginx:443
  - class: kong
    service: strict-pangolin-api-2/kong:443
  pic:gateways:
  - gateway: strict-pangolin-api-2/traefik
    target: gateway
    service: traefik:80
    status: ignore
  - gateway: strict-pangolin-api-2/envoy
    target: gateway
    status: ignore
  - gateway: strict-pangolin-api-2/bypassed
    status: ignore
  pic:foreignProtection: hold
encryptionsalt: v1:c5Y+BB1G66Y=:v1:dF8dfJxMt0uqhgAG:vTBn1xSlB/9X4Ef7+DllUlQ/CYLAMw==
