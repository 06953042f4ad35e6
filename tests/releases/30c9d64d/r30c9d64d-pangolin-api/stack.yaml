config:
  pic:clusterId: fe82f97a-1e50-444e-bd66-3048e4938317
  pic:tunnelNamespace: r30c9d64d-pangolin-api
  pic:registerNamespace: r30c9d64d-pangolin-api
  pic:stackId: 34cb4197a59d035b
  pic:operatorLimit: '0'
  pic:namespaces:
  - r30c9d64d-pangolin-api
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:39237
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:45771
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:GnZwZiwYSGk=:v1:mPLCZhDZrDQzBnJV:JsSAmqHbZ7xZfYSU3jDaUseAgnRLBw==
