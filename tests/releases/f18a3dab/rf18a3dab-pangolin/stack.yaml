config:
  pic:clusterId: 8e79dd2b-67f8-4a31-8d7f-c60277b89171
  pic:tunnelNamespace: rf18a3dab-pangolin
  pic:registerNamespace: rf18a3dab-pangolin
  pic:stackId: 47287c749235d712
  pic:operatorLimit: '0'
  pic:namespaces:
    - rf18a3dab-pangolin
  pic:targets:
    - pangolin
    - pihole
  pic:piholeUrl: http://127.0.0.1:43851
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:3kKVhS/fTEA=:v1:K/oUXznEPnQ92OU2:TxZ2qe6r+vSPt4GdS+5ny/b0iFR6lQ==
