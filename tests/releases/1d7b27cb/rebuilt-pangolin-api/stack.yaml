config:
  pic:clusterId: e2a9ab5c-f716-4083-9ea5-5a5c1bd8038f
  pic:tunnelNamespace: rebuilt-pangolin-api
  pic:registerNamespace: rebuilt-pangolin-api
  pic:stackId: 633e4be0351cfc2d
  pic:operatorLimit: '0'
  pic:namespaces:
    - rebuilt-pangolin-api
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:46023
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:36613
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:tenants: one
  pic:maxRemovals: 99
  pic:piholeTakeOver: pic
encryptionsalt: v1:WbdzgPruAII=:v1:2d4TGMcyel2U7C2s:EuYUUy2s76xq/XlPuf6YNBpofrrtug==
