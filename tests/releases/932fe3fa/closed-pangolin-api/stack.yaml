config:
  pic:clusterId: c7afe1d8-a303-4389-abd2-c62d6e41e9c0
  pic:tunnelNamespace: closed-pangolin-api
  pic:registerNamespace: closed-pangolin-api
  pic:stackId: 0ca20b1ed3fc6b45
  pic:operatorLimit: '0'
  pic:namespaces:
  - closed-pangolin-api
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:43199
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:44601
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:maxRemovals: 99
  pic:addressPolicy:
    closed-pangolin-api:
    - 192.0.2.20:80
  pic:takeOver:
  - fewer-paths.closed-pangolin-api.example
encryptionsalt: v1:GLQanonIqSA=:v1:yqWIHEV3UPVsYDnX:qrXUnWkOgjBTEO1ejfDkSwjOD2YBGA==
