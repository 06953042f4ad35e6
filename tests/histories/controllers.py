"""Checks what an ingress controller adds to the second and the third invariant."""

from tests.histories.doors import STRANGERS
from tests.histories.steps import NAMESPACES, WORDS, full_name


class Controllers:
    """Knows the Ingresses that stay local, and which hosts may expose them.

    Attributes:
        locals: The state of each, by namespace and host.
    """

    def __init__(self, server):
        self._server, self.locals, self._approved = server, {}, set()

    def before(self, acknowledged):
        """Note a deployment, and return the controllers that each host leads to so far."""
        self._approved |= {host for host in WORDS if "shared" in acknowledged[host]}
        return {host: self._led_to(host) | self._renamed_to(host) for host in WORDS}

    def shared(self, host, led):
        """Yield a symptom if a run has led a host to a controller with a stranger's Ingress."""
        for namespace in self._led_to(host) - led[host]:
            if self._present(host, set(NAMESPACES) - {namespace}) and host not in self._approved:
                yield "a host exposes an Ingress of another namespace", f"through {namespace}"

    def bypassed(self, host, sight, read):
        """Yield a symptom if a complete run leaves an allow list open to everyone."""
        is_listed = "listed" in self._present(host, read)
        # Under a shared policy too, since pic can block there.
        if is_listed and self._led_to(host) and sight.visits >= STRANGERS:
            yield "an allow list admits the internet", f"{sight}"

    def _present(self, host, namespaces):
        return {self.locals.get((it, host), "gone") for it in namespaces} - {"gone"}

    def _renamed_to(self, host):
        """A resource that was renamed in the dashboard still sends the controller its old host."""
        rows = self._server.store.resources.values()
        names = [it["fullDomain"] for it in rows if it.get("setHostHeader") == full_name(host)]
        return self._behind(names)

    def _led_to(self, host):
        return self._behind([full_name(host)])

    def _behind(self, names):
        routes = (it for it in self._server.routes if it.host in names)
        addresses = [str(it) for it in routes]
        return {
            name
            for name in NAMESPACES
            if any("controller." in it and f"{name}.svc" in it for it in addresses)
        }
