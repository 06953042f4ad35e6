config:
  pic:clusterId: bdb08615-ce58-4cee-b1dc-e5ab8db812db
  pic:tunnelNamespace: proxies-pangolin-api
  pic:registerNamespace: proxies-pangolin-api
  pic:stackId: 350ff37e6203247d
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
    - ingress
    - httproute
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:39077
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:33117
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
encryptionsalt: v1:XZ2PgwZlqQY=:v1:ryBOdWetaLb/YviR:vlU1gT+RPPUbk1eL0lFfuSBJm4f99Q==
