config:
  pic:clusterId: f6cc1d19-0d96-47c2-ad98-a71cf38fb20f
  pic:tunnelNamespace: r514e0de6-pangolin-api
  pic:registerNamespace: r514e0de6-pangolin-api
  pic:stackId: 6f8fcabea209691d
  pic:operatorLimit: '0'
  pic:namespaces:
  - r514e0de6-pangolin-api
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:39243
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:33239
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:Ki/WdCkeo30=:v1:pJLf74K4xj8LKXSy:13Dqif1Vf1LFynYXKqznftmTIsNkSg==
