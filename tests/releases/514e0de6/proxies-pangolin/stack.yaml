config:
  pic:clusterId: aae2973c-f573-41bb-9629-3ddb441bb4e0
  pic:tunnelNamespace: proxies-pangolin
  pic:registerNamespace: proxies-pangolin
  pic:stackId: 3af7d6f52946b888
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:sources:
  - ingress
  - httproute
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:41151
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
encryptionsalt: v1:IwXDe3IsiNs=:v1:k7rmS8R6WvjtUY2S:gqRrU0rNzrCgzjL8GGqyOIgnzkjmWQ==
