"""Carries out the tenants' steps: writes their objects, and notes what they ask for."""

from tests.histories import objects, steps
from tests.histories.pangolin import SITES
from tests.histories.steps import NAMESPACES, PLATFORM


class Manifests:
    """Has a method for each step of a tenant.

    Attributes:
        settings: Those that tell pic of the controllers, Gateways and tunnels that are installed.
    """

    def __init__(self, site, tenants):
        self._site, self._tenants, self.settings = site, tenants, {}
        for name in NAMESPACES:
            self.namespace(steps.Namespace(name, {}))
            self.backend(steps.Backend(name, exists=True))
            self.secret(steps.Secret(name, "first"))

    def _put(self, kind, namespace, name, body):
        if body is None:
            self._site.delete(kind, self._site.namespace(namespace), name)
        else:
            self._site.put(kind, self._site.namespace(namespace), name, body)

    def apply(self, step):
        namespace, _, name = step.ingress.partition("/")
        if bool(step.route) != bool(self._tenants.parents.get(step.ingress)):
            self.delete(step)
        self._tenants.apply(step)
        if step.route:
            self._install_gateways()
            annotations = self._tenants.ingresses[step.ingress]
            body = objects.route(name, annotations, step.port, self._tenants.parents[step.ingress])
        elif step.through:
            self._install_controllers()
            opted = {"enabled": "true", **step.annotations}
            body = objects.ingress(name, opted, step.port, f"edge-{namespace}")
        else:
            body = objects.ingress(name, step.annotations, step.port)
        self._put(body["kind"], namespace, name, body)

    def delete(self, step):
        self._tenants.ingresses.pop(step.ingress, None)
        kind = "HTTPRoute" if self._tenants.parents.get(step.ingress) else "Ingress"
        self._put(kind, *step.ingress.split("/"), None)

    def gateway(self, step):
        self._install_gateways()
        self._tenants.gateways[step.namespace] = step
        body = None
        if step.annotations is not None:
            body = objects.gateway(step.annotations, admits=step.admits)
        self._put("Gateway", step.namespace, "public", body)

    def dns(self, step):
        self._tenants.records[step.namespace, step.record] = step.address
        body = objects.with_record(step.namespace, step.record, step.address)
        self._put(
            "Ingress", step.namespace, f"dns-{step.record[0]}", body if step.address else None
        )

    def local(self, step):
        self._tenants.locals[step.namespace, step.host] = step.state
        body = objects.local(step.host, is_listed=step.state == "listed")
        name = f"local-{step.host}"
        self._put("Ingress", step.namespace, name, None if step.state == "gone" else body)

    def secret(self, step):
        self._tenants.secrets[step.namespace] = step.state
        body = None if step.state == "gone" else objects.secret(step.namespace, step.state)
        self._put("Secret", step.namespace, "door", body)

    def ports(self, step):
        self._tenants.services[step.namespace] = step.annotations or {}
        body = None if step.annotations is None else objects.ports(step.annotations)
        self._put("Service", step.namespace, "db", body)

    def backend(self, step):
        self._tenants.backends[step.namespace] = step.exists
        self._put("Service", step.namespace, "web", objects.backend() if step.exists else None)

    def namespace(self, step):
        self._tenants.namespaces[step.name] = step.annotations
        body = objects.namespace(step.annotations)
        self._site.put("Namespace", "", self._site.namespace(step.name), body)

    def install_tunnels(self):
        self._site.put("Namespace", "", PLATFORM, objects.namespace())
        self._put("PangolinOrganization", PLATFORM, "home", objects.organization())
        for name in SITES:
            self._put("PangolinTunnel", PLATFORM, name, objects.tunnel(name))
        self.settings["tunnelNamespace"] = PLATFORM

    def _install_controllers(self):
        """Give each namespace a controller, so that the address of a backend tells whose it is."""
        entries = self.settings["controllers"] = []
        # An operator cannot send the server name that HTTPS needs.
        port = 80 if "tunnelNamespace" in self.settings else 443
        for it in NAMESPACES:
            self._put("Service", it, "controller", objects.controller())
            service = f"{self._site.namespace(it)}/controller:{port}"
            entries.append({"class": f"edge-{it}", "service": service})

    def _install_gateways(self):
        """The Service of a tenant's Gateway is in a third namespace. Its name tells whose it is."""
        if "gateways" in self.settings:
            return
        entries = [f"{PLATFORM}/public"]
        self.settings |= {"sources": ["ingress", "httproute"], "gateways": entries}
        self._site.put("Namespace", "", PLATFORM, objects.namespace())
        self.gateway(steps.Gateway(PLATFORM, {}))
        for it in NAMESPACES:
            self.gateway(steps.Gateway(it, {}))
            self._put("Service", PLATFORM, f"proxy-{it}", objects.backend())
            service = f"{PLATFORM}/proxy-{it}:80"
            entries.append({"gateway": f"{it}/public", "target": "gateway", "service": service})
