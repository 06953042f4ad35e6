apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
authentication:
  x509: {clientCAFile: /mnt/server.crt}
  webhook: {enabled: false}
authorization: {mode: AlwaysAllow}
# The node has no DNS, so tests name servers by address.
resolvConf: ""
# No image could be pulled again.
imageGCHighThresholdPercent: 100
makeIPTablesUtilChains: false
runtimeRequestTimeout: 10m
