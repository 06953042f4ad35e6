config:
  pic:clusterId: a9c03627-6e40-4d4f-917a-d1782c03fea3
  pic:tunnelNamespace: full-pangolin-api
  pic:registerNamespace: full-pangolin-api
  pic:stackId: 1585a81510e9a053
  pic:operatorLimit: '0'
  pic:namespaces:
  - full-pangolin-api
  - full-pangolin-api-1
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:41323
  pic:piholeTargetIp: 192.168.9.1
  pic:controllers:
  - class: nginx
    service: full-pangolin-api/proxy:443
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:35073
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:readSecrets: true
  pic:portPolicy:
    full-pangolin-api: &id001
    - tcp:15432-15433
    full-pangolin-api-1: *id001
  pic:piholeServerName: pihole.full-pangolin-api.example
  pic:maxRemovals: 0
  pic:maxRemovalRatio: 0
  pic:maxRetargeted: 0
encryptionsalt: v1:l5dz2r8qVpw=:v1:swfx1rJLrE1cCDLZ:k+4cnEtOQfBBRvO+dwwHepgSp2SKSA==
