"""Plans the hosts whose backend is an ingress controller that `pic:controllers` lists."""
