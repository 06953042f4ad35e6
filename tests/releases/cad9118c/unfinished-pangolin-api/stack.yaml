config:
  pic:clusterId: e50f6116-0bbd-47a0-9d2d-1a1044fcd7c3
  pic:tunnelNamespace: noted-pangolin-api
  pic:registerNamespace: noted-pangolin-api
  pic:stackId: 7c0f8f31ccfa320b
  pic:operatorLimit: '0'
  pic:namespaces:
    - noted-pangolin-api
  pic:targets:
    - pangolin-api
  pic:autoApprove: explicit
  pic:maxWeakened: 0
  pic:pangolinUrl: http://127.0.0.1:45635
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:maxRemovals: 0
  pic:maxRemovalRatio: 0
encryptionsalt: v1:77vZIEnh8EQ=:v1:SqBFSxnqrhX1NksA:coyZj3MvY5FEz8RH8ylvzNRX56OHuQ==
