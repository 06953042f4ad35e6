config:
  pic:clusterId: 5042a647-3824-4d81-a908-d9a632aa1887
  pic:tunnelNamespace: r80d43997-pangolin-api
  pic:registerNamespace: r80d43997-pangolin-api
  pic:stackId: e9140cfd2076aacc
  pic:operatorLimit: '0'
  pic:namespaces:
    - r80d43997-pangolin-api
  pic:targets:
    - pangolin-api
    - pihole
  pic:piholeUrl: http://127.0.0.1:32849
  pic:piholeTargetIp: 192.168.9.1
  pic:pangolinUrl: http://127.0.0.1:36733
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:AF8VMyZrr09aUW3/5BagLw==:v1:gd2zXhmsWrrev5HM:8S4DeBNPCyECWMR3IRkvu1LDhXJb8A==
