config:
  pic:clusterId: 1f802e20-da18-48cc-b8b7-fc2a3f4742ed
  pic:tunnelNamespace: full-pangolin-api
  pic:registerNamespace: full-pangolin-api
  pic:stackId: 41218fdd3b2cdd2a
  pic:operatorLimit: '0'
  pic:namespaces:
    - full-pangolin-api
    - full-pangolin-api-1
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:41285
  pic:piholeTargetIp: 192.168.9.1
  pic:controllers:
    - class: nginx
      service: full-pangolin-api/proxy:443
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:38143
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
encryptionsalt: v1:PrB/JHfsDHE4v55LKh2xkw==:v1:RGSTQSPOwlzs/pb6:oAiUfdbgvxcdlwMT3J/3DoPi+iAjLg==
