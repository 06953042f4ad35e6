config:
  pic:clusterId: 36e21182-69de-4fa8-bb6e-4892b8830d3e
  pic:tunnelNamespace: r80d43997-pangolin
  pic:registerNamespace: r80d43997-pangolin
  pic:stackId: 245425b3827503f4
  pic:operatorLimit: '0'
  pic:namespaces:
    - r80d43997-pangolin
  pic:targets:
    - pangolin
    - pihole
  pic:piholeUrl: http://127.0.0.1:40343
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:n/Gx30VaWAoKeOec1sKV8A==:v1:QWsQvg4XYUsJybf+:LWev9eNPeWC6xm196f42KCDMf2SJBg==
