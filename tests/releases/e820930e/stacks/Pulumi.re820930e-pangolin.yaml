config:
  pic:clusterId: 64021db0-371d-4b1a-8628-c1eaeb051468
  pic:tunnelNamespace: re820930e-pangolin
  pic:registerNamespace: re820930e-pangolin
  pic:stackId: 530da312f9807f10
  pic:operatorLimit: '0'
  pic:namespaces:
  - re820930e-pangolin
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:39243
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:oxGLQY0DMKc=:v1:zYof+uglO1WzLNts:+s/VI03+NkdG49Kn1pxc7OCKmkn/mA==
