config:
  pic:clusterId: 6d39422c-c89f-435c-bddb-702e7e927b34
  pic:tunnelNamespace: members-pangolin-api
  pic:registerNamespace: members-pangolin-api
  pic:stackId: 2e75fbd8fa60c125
  pic:operatorLimit: '0'
  pic:namespaces:
    - members-pangolin-api
  pic:targets:
    - pangolin-api
  pic:autoApprove: explicit
  pic:maxWeakened: 0
  pic:pangolinUrl: http://127.0.0.1:33603
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:maxRemovals: 0
  pic:maxRemovalRatio: 0
encryptionsalt: v1:FQmafLX2wqQ=:v1:nzdBaucWleA7zCko:BMlYBz4FTIa9F01A0yDIyba2K1BgEw==
