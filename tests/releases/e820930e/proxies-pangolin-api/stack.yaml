config:
  pic:clusterId: c4154ed8-1075-41e9-a63c-69522fe4191e
  pic:tunnelNamespace: proxies-pangolin-api
  pic:registerNamespace: proxies-pangolin-api
  pic:stackId: 4383e54e981b9bc7
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:targets:
  - pangolin-api
  pic:sources:
  - ingress
  - httproute
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:34477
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
encryptionsalt: v1:qRV28rSXHNg=:v1:vwGk+HsBfe2kvRVF:gd261UCFIFvNrRSq2BQRw+oME/qi9Q==
