"""Guards the hosts that lead to an ingress controller or a Gateway."""
