config:
  pic:clusterId: cd9278f0-2cd0-47b3-9e58-0efcf553cd15
  pic:tunnelNamespace: r5202fa0c-pangolin-api
  pic:registerNamespace: r5202fa0c-pangolin-api
  pic:stackId: a531795d2c05acf7
  pic:operatorLimit: '0'
  pic:namespaces:
  - r5202fa0c-pangolin-api
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:32769
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:41029
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:C3IPqJux4I4=:v1:LI7U/5FrI3hF+LBP:Bzv8aPDXlAxBDMj1fYdLHk29tSTbyg==
