config:
  pic:clusterId: 4f6a7de7-8108-4bba-9fea-b091bbeb95f0
  pic:tunnelNamespace: full-pangolin-api
  pic:registerNamespace: full-pangolin-api
  pic:stackId: 149690a14e873706
  pic:operatorLimit: '0'
  pic:namespaces:
    - full-pangolin-api
    - full-pangolin-api-1
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:37619
  pic:piholeTargetIp: 192.168.9.1
  pic:controllers:
    - class: nginx
      service: full-pangolin-api/proxy:443
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:pangolinUrl: http://127.0.0.1:39513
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
encryptionsalt: v1:oW6aFO3Rpdo6eLcZLlqetA==:v1:0nJEJYx+UDzSvqZD:XMYFfkEO+6pbD3rHN3Ye7x1FFTKDuQ==
