config:
  pic:clusterId: 8fb96787-d533-45b8-b26a-6eeba7bf83e5
  pic:tunnelNamespace: strict-pangolin-api
  pic:registerNamespace: strict-pangolin-api
  pic:stackId: bf2156d24ed3f72a
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
  - ingress
  - httproute
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:32957
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:42127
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
encryptionsalt: v1:sW351fDDLo0=:v1:B5M3ZMuoq/1dXACs:Mrec/+gLq0FdMUyk/5jkMEZwg/eNdA==
