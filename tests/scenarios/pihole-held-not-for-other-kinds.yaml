what: A malformed object of another kind holds no records.
area: pihole
settings: {targets: [pangolin, pihole], piholeUrl: 'http://192.0.2.53', piholeTargetIp: 192.0.2.1}
manifests: |
  apiVersion: v1
  kind: Service
  metadata: {name: bad, namespace: shop}
  spec: 3
piholeRecords:
- {host: bad.lan, ip: 192.0.2.7, ours: true}
plan:
  version: 1
  resources: []
  records: []
  notices:
  - level: Warning
    reason: InvalidObject
    object: {kind: Service, namespace: shop, name: bad}
    host: null
