config:
  pic:clusterId: ff65e589-51c8-4513-8907-1f039e067b3e
  pic:tunnelNamespace: full-pangolin
  pic:registerNamespace: full-pangolin
  pic:stackId: 8bf3a3506627ab9a
  pic:operatorLimit: '0'
  pic:namespaces:
  - full-pangolin
  - full-pangolin-1
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:41565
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
encryptionsalt: v1:himqkYOjFZU=:v1:m0HkUQzWzZBbc3aL:PYM4h9T/J5GEUKuJpf9ezqxlP4yplw==
