config:
  pic:clusterId: ef65301b-5cba-4722-ab75-602209cba13a
  pic:tunnelNamespace: rf18a3dab-pangolin-api
  pic:registerNamespace: rf18a3dab-pangolin-api
  pic:stackId: 993690c1fadc4940
  pic:operatorLimit: '0'
  pic:namespaces:
    - rf18a3dab-pangolin-api
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:38653
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:34873
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:f8vFxq205Bk=:v1:UxGixk9uteDCVnB6:0oU6NOlu48AvJr6oy5njXEMcwrS/dQ==
