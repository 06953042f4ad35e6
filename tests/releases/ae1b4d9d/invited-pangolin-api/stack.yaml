config:
  pic:clusterId: dc6b5583-d26d-4a29-bc9d-28d040a9822e
  pic:tunnelNamespace: invited-pangolin-api
  pic:registerNamespace: invited-pangolin-api
  pic:stackId: 2756a1f72e6f1b73
  pic:operatorLimit: '0'
  pic:namespaces:
    - invited-pangolin-api
  pic:targets:
    - pangolin-api
  pic:autoApprove: explicit
  pic:maxWeakened: 0
  pic:pangolinUrl: http://127.0.0.1:45231
  pic:pangolinOrg: home
  pic:defaultTunnel: home
encryptionsalt: v1:2ewO/p8+GqY=:v1:uotlYglElj/mScjn:iGW6zWRHvqE2X0+unfO5ZwkzMRjj8Q==
