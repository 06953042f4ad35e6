config:
  pic:clusterId: b067a8d9-5360-48d3-92dd-72286e25277b
  pic:tunnelNamespace: strict-pangolin-api
  pic:registerNamespace: strict-pangolin-api
  pic:stackId: 0c002634d28185db
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
    - ingress
    - httproute
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:40159
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:43965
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
encryptionsalt: v1:qY3sxFWco8c=:v1:dHLoYL/6DGmK+SxN:r+lfl1fY6PoyUt31GvhWn86b5EAX8w==
