config:
  pic:clusterId: 8bd5fce6-1b61-46b1-ab8b-f844363e017d
  pic:tunnelNamespace: r3025fc0-pangolin
  pic:registerNamespace: r3025fc0-pangolin
  pic:stackId: d3a8ef36a0427c63
  pic:operatorLimit: '0'
  pic:namespaces:
  - r3025fc0-pangolin
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:46335
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:+4qI1SgCRmA=:v1:HkWw6W/eny7uqnXD:EAptPDVeUHJYHPHugQSTlx1GE4x9cA==
