config:
  pic:clusterId: bac9a798-6bc0-4765-afc6-86f2266f44dd
  pic:tunnelNamespace: strict-pangolin-api
  pic:registerNamespace: strict-pangolin-api
  pic:stackId: c0ed16337fa7432b
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
  - ingress
  - httproute
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:42143
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:43811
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
encryptionsalt: v1:dmIbDvUzIYU=:v1:lm4SMGuzEQcE+Akc:r1vt5gRMqxjeDZ9sent3bT0sAz+H3A==
