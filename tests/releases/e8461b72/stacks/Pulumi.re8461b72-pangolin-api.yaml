config:
  pic:clusterId: da296b8f-9e73-47d7-b2a4-d6e1fa4026a2
  pic:tunnelNamespace: re8461b72-pangolin-api
  pic:registerNamespace: re8461b72-pangolin-api
  pic:stackId: d51ca6a3664845b1
  pic:operatorLimit: '0'
  pic:namespaces:
    - re8461b72-pangolin-api
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:44709
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:44273
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:nh4Q7gOwKlQ=:v1:3wl58pyyQpoqfRcB:9GqACvVr609Qxs0bZ/KN1UEoXXMxYA==
