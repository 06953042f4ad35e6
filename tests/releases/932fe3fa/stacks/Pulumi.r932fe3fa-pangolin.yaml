config:
  pic:clusterId: 85185f86-4468-4812-a73c-1e267f7721a2
  pic:tunnelNamespace: r932fe3fa-pangolin
  pic:registerNamespace: r932fe3fa-pangolin
  pic:stackId: e9012ae1e389e0ac
  pic:operatorLimit: '0'
  pic:namespaces:
  - r932fe3fa-pangolin
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:35831
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:rTae+PUhV6A=:v1:SDaIDa/BHsWNewqf:uiSEVfh/UjfGZBzkzjn3TZTBuh7j7w==
