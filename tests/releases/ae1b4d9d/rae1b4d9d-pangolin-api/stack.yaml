config:
  pic:clusterId: 56c11d63-164d-4e25-9781-4994379314ef
  pic:tunnelNamespace: rae1b4d9d-pangolin-api
  pic:registerNamespace: rae1b4d9d-pangolin-api
  pic:stackId: db595c11f572159a
  pic:operatorLimit: '0'
  pic:namespaces:
    - rae1b4d9d-pangolin-api
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:35121
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:38479
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:uVesPgYtzRQ=:v1:Kaebcgs3ueyCa6DU:Jw3xvEF0IdZgO1dmHkSdMzkLikbqVw==
