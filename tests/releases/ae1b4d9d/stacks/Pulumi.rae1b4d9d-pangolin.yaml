config:
  pic:clusterId: 67cc5528-e867-492f-8947-ef993c3c05ee
  pic:tunnelNamespace: rae1b4d9d-pangolin
  pic:registerNamespace: rae1b4d9d-pangolin
  pic:stackId: e6fd7753fc6bdcd7
  pic:operatorLimit: '0'
  pic:namespaces:
    - rae1b4d9d-pangolin
  pic:targets:
    - pangolin
    - pihole
  pic:piholeUrl: http://127.0.0.1:37805
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:DjFpPo4Fr60=:v1:BQ6t6YbhwCHaO/Jp:yy2LtDJYQSNqUvx67Zwhb09eAWvQAw==
