# The classes that pic exposes. `pangolin` uses the site in pic:defaultTunnel. `pangolin-NAME` uses
# the site NAME, or the one that pic:tunnelClassMapping gives for NAME. With an operator, these are
# the names of PangolinTunnels.
#
# pic only compares names, so it does not need these objects. They help users and tools that list the
# classes. No other controller claims this controller name. Do not make one of these the default class
# of the cluster: pic would then expose Ingresses that name no class.
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: pangolin
spec:
  controller: pangolin.ingress.k8s.io/pic
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: pangolin-eu
spec:
  controller: pangolin.ingress.k8s.io/pic
