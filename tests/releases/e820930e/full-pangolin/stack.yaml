config:
  pic:clusterId: 96eaf7bf-2789-463f-9e4b-00ec9d18b7ff
  pic:tunnelNamespace: full-pangolin
  pic:registerNamespace: full-pangolin
  pic:stackId: 48e04ba354015761
  pic:operatorLimit: '0'
  pic:namespaces:
  - full-pangolin
  - full-pangolin-1
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:43113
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
encryptionsalt: v1:yXvuzrK9Qcw=:v1:u7i0NDTg+hEGtZIu:rPm2irRLvPaPYB6OFLjx67AZ0KqoDg==
