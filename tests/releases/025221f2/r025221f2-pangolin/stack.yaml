config:
  pic:clusterId: 794c6ba4-f0b0-47b1-94a6-10fd8e7f9c29
  pic:tunnelNamespace: r025221f2-pangolin
  pic:registerNamespace: r025221f2-pangolin
  pic:stackId: 4242ec86caafb96a
  pic:operatorLimit: '0'
  pic:namespaces:
    - r025221f2-pangolin
  pic:targets:
    - pangolin
    - pihole
  pic:piholeUrl: http://127.0.0.1:36675
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:VB6Jy390HF/HbGXUgt71Og==:v1:dmmowA+asvTULBNl:pHJOvoSwBbYIqPk23SFOo+3Z7sG4xw==
