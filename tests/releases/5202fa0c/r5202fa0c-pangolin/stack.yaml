config:
  pic:clusterId: 1dbe706f-4bc5-477e-b5ca-e0809b390263
  pic:tunnelNamespace: r5202fa0c-pangolin
  pic:registerNamespace: r5202fa0c-pangolin
  pic:stackId: c02050c6e4fe7baf
  pic:operatorLimit: '0'
  pic:namespaces:
  - r5202fa0c-pangolin
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:45019
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:IT0UCiCW5Ew=:v1:yGZ5w82nBGEeQXcG:kdQ+B9XGTUMfElzQkJ6dzr3P84dJ7g==
