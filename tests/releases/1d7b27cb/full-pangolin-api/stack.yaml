config:
  pic:clusterId: e929d808-bd80-4a24-af36-b37a0dd7c093
  pic:tunnelNamespace: full-pangolin-api
  pic:registerNamespace: full-pangolin-api
  pic:stackId: 8e9f2dc0bdcfb7f7
  pic:operatorLimit: '0'
  pic:namespaces:
    - full-pangolin-api
    - full-pangolin-api-1
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:45855
  pic:piholeTargetIp: 192.168.9.1
  pic:controllers:
    - class: nginx
      service: full-pangolin-api/proxy:443
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:45005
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
encryptionsalt: v1:9LalRc6kyBo=:v1:HubllAkQyBvUzu92:Jfe6xko1B0ksHnqxxA5l40J5+EyrFA==
