"""Plans the hosts that Pangolin reaches through an ingress controller of `pic:controllers`."""
