config:
  pic:clusterId: 9f167d41-fa71-4d9b-9c21-4a6054b79095
  pic:tunnelNamespace: r514e0de6-pangolin
  pic:registerNamespace: r514e0de6-pangolin
  pic:stackId: 3ff7785b96ad958b
  pic:operatorLimit: '0'
  pic:namespaces:
  - r514e0de6-pangolin
  pic:targets:
  - pangolin
  - pihole
  pic:piholeUrl: http://127.0.0.1:34967
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:qSrZhjMzi7g=:v1:r0MKG6XYkZu4zaO3:o9tsEMDUuUMEuzIPD+L2/yajLC2SOg==
