config:
  pic:clusterId: 99d5b612-f805-4410-b24a-6d7c708ab6d6
  pic:tunnelNamespace: full-pangolin
  pic:registerNamespace: full-pangolin
  pic:stackId: 1eaad1109fa4d140
  pic:operatorLimit: '0'
  pic:namespaces:
  - full-pangolin
  - full-pangolin-1
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:36987
  pic:piholeTargetIp: 192.168.9.1
  pic:maxRemovals: 0
  pic:maxRemovalRatio: 0
  pic:maxRetargeted: 0
encryptionsalt: v1:qDa4wRLQjaE=:v1:1XD+hjX0KAKyznaQ:qKdfi9bUFepB0HMkmYP2kmb58OVwGg==
