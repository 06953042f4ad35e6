config:
  pic:clusterId: f7a8c34a-8bdc-44f3-a886-ec625e646084
  pic:tunnelNamespace: full-pangolin
  pic:registerNamespace: full-pangolin
  pic:stackId: 5469b3902d4d0f7c
  pic:operatorLimit: '0'
  pic:namespaces:
  - full-pangolin
  - full-pangolin-1
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:44807
  pic:piholeTargetIp: 192.168.9.1
  pic:controllers:
  - class: nginx
    service: full-pangolin/proxy:80
  pic:tenants: one
  pic:maxWeakened: 0
  pic:maxMoves: 0
  pic:moveAfter: 24h
  pic:piholeServerName: pihole.full-pangolin.example
  pic:maxRemovals: 0
  pic:maxRemovalRatio: 0
  pic:maxRetargeted: 0
encryptionsalt: v1:os7IrNH0fsw=:v1:AJGJXAyjboz1Jh0S:LRgMSF/ABLfkN54u+UwUBFK325UVBA==
