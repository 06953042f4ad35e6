config:
  pic:clusterId: 4382992a-6f5b-4e5f-ab7e-8346af656a48
  pic:tunnelNamespace: closed-pangolin-api
  pic:registerNamespace: closed-pangolin-api
  pic:stackId: 37a26eec2dbc819a
  pic:operatorLimit: '0'
  pic:namespaces:
    - closed-pangolin-api
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:35371
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:43483
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:maxRemovals: 99
  pic:addressPolicy:
    closed-pangolin-api:
      - 192.0.2.20:80
  pic:takeOver:
    - fewer-paths.closed-pangolin-api.example
encryptionsalt: v1:cqgLKzgSYJc=:v1:YAa9zHaW5WOZMFJl:YGCuQgaUhO62u4v1WTQp7QqBsg+GoQ==
