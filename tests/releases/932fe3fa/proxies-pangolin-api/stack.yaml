config:
  pic:clusterId: d8802edd-3364-4f10-8657-18e9f8b23264
  pic:tunnelNamespace: proxies-pangolin-api
  pic:registerNamespace: proxies-pangolin-api
  pic:stackId: 549878f41ea94731
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
  - ingress
  - httproute
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:45701
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:44641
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
encryptionsalt: v1:ocAjQt4Saa0=:v1:WLEjjODMcPtqi9Ko:t2p5QoVF1mEPwDhJQ7xtnG+NeyNhkA==
