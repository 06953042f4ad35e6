config:
  pic:clusterId: 75ad29f5-e819-45a4-b9bb-37943ed8b755
  pic:tunnelNamespace: full-pangolin
  pic:registerNamespace: full-pangolin
  pic:stackId: b284b0c85ba9d29e
  pic:operatorLimit: '0'
  pic:namespaces:
    - full-pangolin
    - full-pangolin-1
  pic:targets:
    - pangolin
    - pihole
  pic:piholeUrl: http://127.0.0.1:36063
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
encryptionsalt: v1:apYX1KW99f8=:v1:TSALPmc/ExPYjg6/:DM8pg5GzwD/g9qyEiHGsAwGIrZUrlg==
