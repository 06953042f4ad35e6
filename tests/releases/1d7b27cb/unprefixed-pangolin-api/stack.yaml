config:
  pic:clusterId: 48dc5050-cecc-4af0-b3bd-96a23d263371
  pic:tunnelNamespace: unprefixed-pangolin-api
  pic:registerNamespace: unprefixed-pangolin-api
  pic:stackId: 8472d6da1ea40533
  pic:operatorLimit: '0'
  pic:namespaces:
    - unprefixed-pangolin-api
  pic:targets:
    - pangolin-api
  pic:pangolinUrl: http://127.0.0.1:34179
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:8iJVkfWwSK8=:v1:IApfdOUKqvsNOXsb:w4MNvI3tyyOjV39/XwOFPdVXEzR8Dw==
