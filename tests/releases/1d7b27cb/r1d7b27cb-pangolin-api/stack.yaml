config:
  pic:clusterId: 51125ef8-a27f-48d0-b29f-c521b76ed252
  pic:tunnelNamespace: r1d7b27cb-pangolin-api
  pic:registerNamespace: r1d7b27cb-pangolin-api
  pic:stackId: 38b46693fc217a2e
  pic:operatorLimit: '0'
  pic:namespaces:
    - r1d7b27cb-pangolin-api
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:46607
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:33571
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:3CIYbJTX354=:v1:ptccLC1r6/UIfHfT:059hQxIgr8phiUFSCgpYR8YMzZLphg==
