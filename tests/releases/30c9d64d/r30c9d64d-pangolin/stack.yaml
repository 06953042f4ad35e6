config:
  pic:clusterId: 348f3935-78a4-4b23-90d9-18b9b1f55a4b
  pic:tunnelNamespace: r30c9d64d-pangolin
  pic:registerNamespace: r30c9d64d-pangolin
  pic:stackId: 5cd4d743bc536cf8
  pic:operatorLimit: '0'
  pic:namespaces:
  - r30c9d64d-pangolin
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:34441
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:AvH+NQU+F+k=:v1:sDyIXFNvxIMPZZz4:yJQo8r25u4J5176YakzkKSDXthU2VQ==
