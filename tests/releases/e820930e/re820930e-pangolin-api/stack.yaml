config:
  pic:clusterId: 9b1d3de6-90b9-4551-905f-47e6929314e8
  pic:tunnelNamespace: re820930e-pangolin-api
  pic:registerNamespace: re820930e-pangolin-api
  pic:stackId: 3d75c12082dad4be
  pic:operatorLimit: '0'
  pic:namespaces:
  - re820930e-pangolin-api
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:44381
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:42065
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:D9UoOi/B2uU=:v1:peGXokYLmtutnS4f:GgFTWMpxmsFhK0PjcVtr39XNB2AIFw==
