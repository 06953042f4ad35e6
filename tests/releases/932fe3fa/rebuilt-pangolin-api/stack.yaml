config:
  pic:clusterId: 6a8f0be3-12c6-4713-8eae-3efcb0200d2d
  pic:tunnelNamespace: rebuilt-pangolin-api
  pic:registerNamespace: rebuilt-pangolin-api
  pic:stackId: 02321dd31d682acf
  pic:operatorLimit: '0'
  pic:namespaces:
  - rebuilt-pangolin-api
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:41031
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:40715
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:tenants: one
  pic:maxRemovals: 99
  pic:piholeTakeOver: pic
encryptionsalt: v1:aV3oNUXFbpk=:v1:Gwqi9/SlJRVZHrnT:0o/lrnT7U0sHzJS8vbtMlJ0cXeQ57A==
