config:
  pic:clusterId: 0fb40926-d645-44ce-bff8-937c251a2c63
  pic:tunnelNamespace: rebuilt-pangolin-api
  pic:registerNamespace: rebuilt-pangolin-api
  pic:stackId: bc3ec55f6a6156ae
  pic:operatorLimit: '0'
  pic:namespaces:
  - rebuilt-pangolin-api
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:39195
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:42735
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:tenants: one
  pic:maxRemovals: 99
  pic:piholeTakeOver: pic
encryptionsalt: v1:+uky9WzORQ4=:v1:Sc1F0vOckczB9EY4:OdvB4bfsn741CIylMA5GxCDYnP0gtg==
