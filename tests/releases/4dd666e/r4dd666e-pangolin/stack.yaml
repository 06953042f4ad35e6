config:
  pic:clusterId: 17516608-2954-4fa7-b96c-067c2a467af6
  pic:tunnelNamespace: r4dd666e-pangolin
  pic:namespaces:
  - r4dd666e-pangolin
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:42027
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:WULlqVFpYt8=:v1:9kDkaWQxu2Zylpx1:S31GTZO0Ghs7GRfALMEXjABfMHstRw==
