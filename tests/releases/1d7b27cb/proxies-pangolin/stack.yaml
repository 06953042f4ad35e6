config:
  pic:clusterId: a94648ef-389e-497b-bea5-f011da629eea
  pic:tunnelNamespace: proxies-pangolin
  pic:registerNamespace: proxies-pangolin
  pic:stackId: 8c27736d64ed7a84
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
    - ingress
    - httproute
  pic:targets:
    - pangolin
    - pihole
  pic:piholeUrl: http://127.0.0.1:35059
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
encryptionsalt: v1:FzoFyX2n7eQ=:v1:BGW008q1E4d1POpv:kA4FHt8ojq06TI0M2OKm1gIJ2VpsUQ==
