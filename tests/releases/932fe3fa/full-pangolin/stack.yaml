config:
  pic:clusterId: b501fc76-6c69-4c89-9b69-75efc3c5c5f8
  pic:tunnelNamespace: full-pangolin
  pic:registerNamespace: full-pangolin
  pic:stackId: e9c7d7ee271201ca
  pic:operatorLimit: '0'
  pic:namespaces:
  - full-pangolin
  - full-pangolin-1
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:42977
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
encryptionsalt: v1:wdfbvFaLdnQ=:v1:g/XxX+Eg/acyxqo3:hiTifA34jK2wF1/uLD4Xv4Q/HPgyRg==
