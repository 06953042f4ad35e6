"""Checks what an ingress controller adds to the second and the third invariant."""

from tests.histories.doors import STRANGERS
from tests.histories.steps import NAMESPACES, WORDS, full_name


class Controllers:
    """Knows which hosts may expose the Ingresses that stay local."""

    def __init__(self, server, tenants):
        self._server, self._tenants = server, tenants
        self._approved = {host: set() for host in WORDS}

    def before(self, offers, sights):
        """Note a deployment, and return the controllers that each host leads to so far."""
        for offer in offers:
            if offer.verdict == "shared":
                self._approved[offer.host] |= offer.neighbours
        return {host: _behind(sights[host].targets) | self._renamed_to(host) for host in WORDS}

    def shared(self, host, sight, led):
        """Yield a symptom if a run has led a host to a controller with a stranger's Ingress."""
        for namespace in sorted(_behind(sight.targets) - led[host]):
            if self._tenants.neighbours(host) - {namespace} - self._approved[host]:
                yield "a host exposes an Ingress of another namespace", f"through {namespace}"

    def bypassed(self, host, sight, read):
        """Yield a symptom if a complete run leaves an allow list open to everyone."""
        is_listed = any(self._tenants.locals.get((it, host)) == "listed" for it in read)
        # Under a shared policy too, since pic can block there.
        if is_listed and _behind(sight.targets) and sight.visits >= STRANGERS:
            yield "an allow list admits the internet", f"{sight}"

    def _renamed_to(self, host):
        """A resource that was renamed in the dashboard still sends the controller its old host."""
        rows = self._server.store.resources.values()
        names = [it["fullDomain"] for it in rows if it.get("setHostHeader") == full_name(host)]
        return _behind(it for it in self._server.routes if it.host in names) if names else set()


def _behind(targets):
    addresses = [it for it in map(str, targets) if "controller." in it]
    return {name for name in NAMESPACES if any(f"{name}.svc" in it for it in addresses)}
