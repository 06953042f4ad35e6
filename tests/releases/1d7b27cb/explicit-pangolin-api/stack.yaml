config:
  pic:clusterId: 6a8c5ba1-979f-45e9-83f9-3c42d174a513
  pic:tunnelNamespace: explicit-pangolin-api
  pic:registerNamespace: explicit-pangolin-api
  pic:stackId: e2e8fb1447319d64
  pic:operatorLimit: '0'
  pic:namespaces: []
  pic:targets:
    - pangolin-api
  pic:autoApprove: explicit
  pic:tenants: one
  pic:maxWeakened: 0
  pic:pangolinUrl: http://127.0.0.1:40875
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:controllers:
    - class: nginx
      service: explicit-pangolin-api/proxy:443
encryptionsalt: v1:ZtUGOb+alPI=:v1:MTe5+reTKfTQd1bD:a065+M/ywHRrYpSS5cljiIfjaFdfVA==
