config:
  pic:clusterId: 6222a9cb-600e-4ae3-adc8-376331bcd24a
  pic:tunnelNamespace: full-pangolin-api
  pic:registerNamespace: full-pangolin-api
  pic:stackId: 0522556cbf6d5628
  pic:operatorLimit: '0'
  pic:namespaces:
  - full-pangolin-api
  - full-pangolin-api-1
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:37067
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:45563
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:readSecrets: true
  pic:portPolicy:
    full-pangolin-api: &id001
    - tcp:15432-15433
    full-pangolin-api-1: *id001
  pic:maxRemovals: 0
  pic:maxRemovalRatio: 0
  pic:maxRetargeted: 0
encryptionsalt: v1:559pPBtiCoU=:v1:gRsUm+pj2hMr7OlR:o3NgtRTzK59f2hQZUsV0m1IombRM0w==
