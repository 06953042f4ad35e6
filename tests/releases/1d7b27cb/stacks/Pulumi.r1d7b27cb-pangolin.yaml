config:
  pic:clusterId: 50f9561e-0286-43ef-b7ad-18541ac936fe
  pic:tunnelNamespace: r1d7b27cb-pangolin
  pic:registerNamespace: r1d7b27cb-pangolin
  pic:stackId: aeed468027d63643
  pic:operatorLimit: '0'
  pic:namespaces:
    - r1d7b27cb-pangolin
  pic:targets:
    - pangolin
    - pihole
  pic:piholeUrl: http://127.0.0.1:39795
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:xGhAgT28WNE=:v1:YbxxkhOpjD8Wuwwd:uriEG6OMEHGfT/lx555rcbDx2pTYiw==
