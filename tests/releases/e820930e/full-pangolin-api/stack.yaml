config:
  pic:clusterId: 8aa855b8-c036-4799-a7b3-fb4b3e0a3ebf
  pic:tunnelNamespace: full-pangolin-api
  pic:registerNamespace: full-pangolin-api
  pic:stackId: 8d635d5cb46449c9
  pic:operatorLimit: '0'
  pic:namespaces:
  - full-pangolin-api
  - full-pangolin-api-1
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:41579
  pic:piholeTargetIp: 192.168.9.1
  pic:controllers:
  - class: nginx
    service: full-pangolin-api/proxy:443
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:46585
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
encryptionsalt: v1:Be7KUTs3oSE=:v1:El5u4vgPX/aNLT1T:a9O4YSgLUim0GiFTwE6otqQcYCLRvA==
