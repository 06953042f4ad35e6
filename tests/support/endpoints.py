"""Builds EndpointSlices as the controller of Kubernetes writes them."""


def endpoint_slice(service="web", *, ports=(("", 8080),), **pods):
    """Return a slice with some pods, each with its condition `ready`."""
    endpoints = [
        {"addresses": [f"10.1.0.{at}"], "conditions": {"ready": ready}, "targetRef": {"name": name}}
        for at, (name, ready) in enumerate(pods.items(), 1)
    ]
    return {
        "metadata": {"labels": {"kubernetes.io/service-name": service}},
        "ports": [{"name": name, "port": number} for name, number in ports] or None,
        "endpoints": endpoints or None,
    }
