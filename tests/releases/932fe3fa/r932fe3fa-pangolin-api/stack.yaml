config:
  pic:clusterId: 8e140deb-2125-49f4-a7e8-abb3abd077f5
  pic:tunnelNamespace: r932fe3fa-pangolin-api
  pic:registerNamespace: r932fe3fa-pangolin-api
  pic:stackId: 9289b47236740345
  pic:operatorLimit: '0'
  pic:namespaces:
  - r932fe3fa-pangolin-api
  pic:targets:
  - pangolin-api
  - pihole
  pic:piholeUrl: http://127.0.0.1:39621
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:33887
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:DYA74FQQBoA=:v1:uERqdhYMwFZ9MmzE:d7i4zYXw200WgS1ahTzTLvkUkuLNcQ==
