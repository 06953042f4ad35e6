config:
  pic:clusterId: 3b24b668-3534-4647-9e45-ab90ae97ae95
  pic:tunnelNamespace: rcad9118c-pangolin-api
  pic:registerNamespace: rcad9118c-pangolin-api
  pic:stackId: 52eed3367870c3f8
  pic:operatorLimit: '0'
  pic:namespaces:
    - rcad9118c-pangolin-api
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:42891
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:40725
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:aQGOxctQYMc=:v1:/CbXsY0T72eNRDob:aQfej7c8r1CQUT7MwIxu8kSk/n6A2Q==
