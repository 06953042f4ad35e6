"""Plans the hosts that involve another ingress controller.

`claiming` and `services` make a controller of `pic:controllers` the backend of its hosts.
`unprotected_paths` finds the proxy that a host would leave.
"""
