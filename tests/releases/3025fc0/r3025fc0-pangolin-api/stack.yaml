config:
  pic:clusterId: e40c1c33-8f5b-4253-aa88-784681e613ef
  pic:tunnelNamespace: r3025fc0-pangolin-api
  pic:registerNamespace: r3025fc0-pangolin-api
  pic:stackId: 950b44c2f3f00cea
  pic:operatorLimit: '0'
  pic:namespaces:
  - r3025fc0-pangolin-api
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:39231
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:39921
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:tZiRUzmPObI=:v1:sP6U7vImEap37lBq:Z0NyeWQyO1OpRgEozx3TNkrlBkonIA==
