config:
  pic:clusterId: 9ae8fb70-2b06-4434-8112-fa13ca3f3414
  pic:tunnelNamespace: full-pangolin-api
  pic:registerNamespace: full-pangolin-api
  pic:stackId: 29549f2209835156
  pic:operatorLimit: '0'
  pic:namespaces:
  - full-pangolin-api
  - full-pangolin-api-1
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:39141
  pic:piholeTargetIp: 192.168.9.1
  pic:controllers:
  - class: nginx
    service: full-pangolin-api/proxy:443
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:43319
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
encryptionsalt: v1:iUmclINa3tE=:v1:8sfem5Exzoe1/Bm7:uzIG3fwUAeLCgEDhwLgcbua1J2y40Q==
