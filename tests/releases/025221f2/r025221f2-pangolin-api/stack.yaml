config:
  pic:clusterId: 026dacf5-526d-427b-a048-57d030b5c5ce
  pic:tunnelNamespace: r025221f2-pangolin-api
  pic:registerNamespace: r025221f2-pangolin-api
  pic:stackId: 406a7737413ab586
  pic:operatorLimit: '0'
  pic:namespaces:
    - r025221f2-pangolin-api
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:32849
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:44833
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:m2n1MtKIbiOmlzGr2/G0jQ==:v1:rgrrC55gIrcl2L61:Z0byvzU9s2wz5VtJmzdiP3oNbRi+sw==
