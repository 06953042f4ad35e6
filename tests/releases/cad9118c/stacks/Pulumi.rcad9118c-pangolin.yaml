config:
  pic:clusterId: 46d3f604-ad21-4599-a7ac-eb6b1b06405e
  pic:tunnelNamespace: rcad9118c-pangolin
  pic:registerNamespace: rcad9118c-pangolin
  pic:stackId: 5f531cf6fc7d735b
  pic:operatorLimit: '0'
  pic:namespaces:
    - rcad9118c-pangolin
  pic:targets:
    - pangolin
    - pihole
  pic:piholeUrl: http://127.0.0.1:37711
  pic:piholeTargetIp: 192.168.9.1
  pic:adopt: true
encryptionsalt: v1:CObs03B6H7g=:v1:VVCt5VajOJhlyWF9:8D5Q4GjjF+5jO6NgdKo6WQ49Oz1VCg==
