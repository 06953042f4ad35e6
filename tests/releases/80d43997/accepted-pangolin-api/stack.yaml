config:
  pic:clusterId: db6efa8b-ed86-4337-8ec6-ad106279a7bb
  pic:tunnelNamespace: accepted-pangolin-api
  pic:registerNamespace: accepted-pangolin-api
  pic:stackId: b73c891bdafd7e64
  pic:operatorLimit: '0'
  pic:namespaces:
    - accepted-pangolin-api
  pic:targets:
    - pangolin-api
  pic:tenants: one
  pic:maxWeakened: 0
  pic:pangolinUrl: http://127.0.0.1:41351
  pic:pangolinOrg: home
  pic:defaultTunnel: home
  pic:controllers:
    - class: nginx
      service: accepted-pangolin-api/proxy:443
encryptionsalt: v1:ZIP7AEEPiPRxkO9CY6mVmw==:v1:As233ouRocGWfpoW:H2m3ZzmS6nRMGk9Uhm8a2TXkmtEkow==
