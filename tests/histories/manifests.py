"""Carries out the tenants' steps: writes their objects, and notes what they ask for."""

from dataclasses import replace

from tests.histories import filters, objects, path_manifests, steps
from tests.histories.pangolin import SITES
from tests.histories.steps import COMMON_HOST, NAMESPACES, PLATFORM

_PROXIES = (*(it for tenant in NAMESPACES for it in steps.gateways_of(tenant)), "common")
_TRAEFIK, _NGINX = "traefik.io/ingress-controller", "k8s.io/ingress-nginx"
# The class of each form of `Neighbour` that is an Ingress.
_CLASSES = {"second class": "lan-red", "sibling": "edge-red"}


class Manifests:
    """Has a method for each step of a tenant.

    Attributes:
        settings: Those that tell pic of the controllers, Gateways and tunnels that are installed.
    """

    def __init__(self, site, tenants):
        self._site, self._tenants, self.settings = site, tenants, {}
        self._applied, self._has_address = {}, False
        self._vouched, self._has_workloads = [], False
        for name in NAMESPACES:
            self.namespace(steps.Namespace(name, {}))
            self.backend(steps.Backend(name, exists=True))
            self.secret(steps.Secret(name, "first"))

    def _put(self, kind, namespace, name, body):
        if kind == "Service" and body is None:
            self._tenants.existing.discard((namespace, name))
        elif kind == "Service":
            self._tenants.existing.add((namespace, name))
        if body is None:
            self._site.delete(kind, self._site.namespace(namespace), name)
        else:
            self._site.put(kind, self._site.namespace(namespace), name, body)

    def apply(self, step):
        namespace = step.ingress.partition("/")[0]
        if bool(step.route) != bool(self._tenants.parents.get(step.ingress)):
            self.delete(step)
        self._tenants.apply(step)
        self._applied[step.ingress] = step
        body = self._route(step) if step.route else self._ingress(step)
        for host in self._tenants.list_names(step.ingress)[1:]:
            objects.add_host(body, host)
        self._put(body["kind"], namespace, self._tenants.object_name(step.ingress), body)

    def _word(self, ingress):
        """Return the name from which `objects` takes the host and the path."""
        return self._tenants.named(ingress) + ingress.partition("/")[2][1:]

    def _ingress(self, step):
        namespace, name = step.ingress.partition("/")[0], self._word(step.ingress)
        body = objects.ingress(name, step.annotations, step.port)
        if step.through:
            self._install_controllers()
            opted = {"enabled": "true", **step.annotations}
            body = objects.ingress(name, opted, step.port, f"edge-{namespace}")
        last = self._tenants.filters.get(step.ingress)
        if last and namespace == "red" and self._tenants.has_nginx:
            self._for_nginx(body, namespace, last.filter)
        elif last:
            on_service = last.on_service and step.through
            filters.on_ingress(body, namespace, last.filter, on_service=on_service)
        if beside := self._tenants.second_filter_of(step.ingress):
            filters.with_second(body, beside)
        return body

    def _for_nginx(self, body, namespace, kind):
        body["metadata"]["annotations"] |= filters.of_nginx(
            kind, self._tenants.plugin_of(namespace)
        )

    def _route(self, step):
        self._install_gateways()
        tenants, (namespace, name) = self._tenants, step.ingress.split("/")
        annotations, kind = tenants.ingresses[step.ingress], tenants.filter_of(step.ingress)
        word, target = self._word(step.ingress), tenants.object_name(step.ingress)
        body = objects.route(word, annotations, step.port, tenants.parents[step.ingress])
        policy = None if step.route == "hosted" else filters.policy(target, kind)
        self._put("SecurityPolicy", namespace, name, policy)
        return body if policy else filters.on_route(body, kind)

    def deselect(self, step):
        tenants, ingress = self._tenants, step.ingress
        if ingress not in tenants.all_ingresses or tenants.parents[ingress]:
            return
        tenants.ingresses.pop(ingress, None)
        self._applied.pop(ingress, None)
        tenants.deselected[ingress] = step.annotations
        body = objects.ingress(self._word(ingress), step.annotations, 80, "other")
        self._put("Ingress", ingress.partition("/")[0], tenants.object_name(ingress), body)

    def delete(self, step):
        self._tenants.deselected.pop(step.ingress, None)
        self._tenants.ingresses.pop(step.ingress, None)
        self._applied.pop(step.ingress, None)
        kind = "HTTPRoute" if self._tenants.parents.get(step.ingress) else "Ingress"
        namespace = step.ingress.partition("/")[0]
        self._put(kind, namespace, self._tenants.object_name(step.ingress), None)

    def rename_source(self, step):
        tenants, (namespace, name) = self._tenants, step.ingress.split("/")
        if applied := self._applied.get(step.ingress):
            self.delete(step)
            del tenants.asked[step.ingress]
            tenants.renamed[step.ingress] += 1
            self.apply(applied)
        elif last := tenants.beside.get((namespace, name.removeprefix("beside-"))):
            self.neighbour(replace(last, form=""))
            tenants.renamed[step.ingress] += 1
            self.neighbour(last)

    def rename_host(self, step):
        self._tenants.hosts[step.ingress] = step.host
        if step.ingress in self._applied:
            self.apply(self._applied[step.ingress])

    def second_name(self, step):
        self._tenants.second_names[step.ingress] = step.host
        if step.ingress in self._applied:
            self.apply(self._applied[step.ingress])

    def delete_sources(self):
        tenants = self._tenants
        for ingress in tenants.all_ingresses:
            self.delete(steps.Delete(ingress))
        tenants.asked.clear()
        for namespace, record in [*tenants.records]:
            self.dns(steps.Dns(namespace, record, 0))
        for namespace in [*tenants.services]:
            self.ports(steps.Ports(namespace, None))
        for namespace in [*tenants.shares]:
            self.share(steps.Share(namespace, None))

    def filter(self, step):
        self._install_traefik(step.filter)
        self._tenants.filters[step.ingress] = step
        if step.beside:
            self._put("Middleware", "red", "bouncer", {"spec": filters.CHECK})
            self._vouched = sorted(filters.BESIDE.values())
            self.trust(steps.Trust(self._tenants.trusted))
        if step.ingress in self._applied:
            self.apply(self._applied[step.ingress])

    def neighbour(self, step):
        self._install_traefik(step.filter)
        self._tenants.beside[step.namespace, step.host] = step
        first_name, bodies = f"beside-{step.host}", {}
        name = self._tenants.object_name(f"{step.namespace}/{first_name}")
        word = step.host if step.path == "/" else f"{step.host}2"
        if step.form in _CLASSES:
            body = objects.ingress(word, {}, 80, _CLASSES[step.form])
            bodies["Ingress"] = body
            if self._tenants.has_nginx:
                self._for_nginx(body, step.namespace, step.filter)
            else:
                filters.on_ingress(body, step.namespace, step.filter)
        elif step.form == "IngressRoute":
            bodies["IngressRoute"] = filters.ingress_route(step.host, step.filter, step.path)
        elif step.form == "HTTPRoute":
            gateways = [it for tenant in NAMESPACES for it in steps.gateways_of(tenant)]
            body = objects.route(word, {"enabled": "false"}, 80, *gateways)
            bodies["HTTPRoute"] = filters.on_route(body, step.filter)
            bodies["SecurityPolicy"] = filters.policy(name, step.filter)
        for kind in ("Ingress", "IngressRoute", "HTTPRoute"):
            self._put(kind, step.namespace, name, bodies.get(kind))
        self._put("SecurityPolicy", step.namespace, first_name, bodies.get("SecurityPolicy"))

    def plugin(self, step):
        self._install_traefik()
        self._tenants.plugins[step.namespace] = step.name
        spec = {"plugin": {step.name: {"enabled": True}}}
        self._put("Middleware", step.namespace, "plugin", {"spec": spec})
        if self._tenants.has_nginx:
            for applied in [*self._applied.values()]:
                self.apply(applied)
            for neighbour in [*self._tenants.beside.values()]:
                self.neighbour(neighbour)

    def use_nginx(self, _):
        self._tenants.has_nginx |= not self._tenants.has_classes
        self._install_traefik()

    def trust(self, step):
        self._tenants.trusted = step.what
        if "controllers" in self.settings:
            self._list_controllers()
        if "gateways" in self.settings:
            self._list_gateways()

    def share(self, step):
        self._install_gateways()
        self._tenants.shares.pop(step.namespace, None)
        body = None
        if step.annotations is not None:
            self._tenants.shares[step.namespace] = step.annotations
            body = objects.route(COMMON_HOST, step.annotations, 80, "common")
        self._put("HTTPRoute", step.namespace, COMMON_HOST, body)

    def serve(self, step):
        self._install_workloads()
        self._install_traefik()
        body = path_manifests.make_source(step) if step.paths else None
        self._tenants.served[step.source] = step
        if body is None:
            del self._tenants.served[step.source]
        self._put("HTTPRoute" if step.is_route else "Ingress", "red", step.source, body)

    def workload(self, step):
        self._install_workloads()
        self._tenants.workloads.discard(step.name)
        if step.name == "web":
            self._tenants.backends["red"] = step.exists
        if step.exists:
            self._tenants.workloads.add(step.name)
        self._put("Service", "red", step.name, objects.backend() if step.exists else None)

    def _install_workloads(self):
        self._install_gateways()
        if not self._has_workloads:
            self._has_workloads = True
            for name in steps.SERVICES:
                self.workload(steps.Workload(name, exists=True))

    def front(self, step):
        self._install_gateways()
        self._install_traefik()
        self._tenants.front = step
        self._put("HTTPRoute", "red", "front", path_manifests.make_proxied_route(step))

    def hostless(self, step):
        self._install_gateways()
        self._install_traefik()
        self._tenants.hostless = step if step.path else None
        body = path_manifests.make_proxied_route(step, step.path) if step.path else None
        self._put("HTTPRoute", "blue", "hostless", body)

    def target(self, step):
        self._install_gateways()
        self._tenants.target = step.target
        self._list_gateways()
        for applied in self._applied.values():
            self._tenants.apply(applied)

    def gateway(self, step):
        self._install_gateways()
        self._tenants.gateways[step.namespace] = step
        place, body = objects.parent(step.namespace), None
        if step.annotations is not None:
            envoy, traefik = filters.GATEWAY_CLASSES
            class_name = envoy if place["name"] == "public" else traefik
            body = objects.gateway(step.annotations, admits=step.admits, class_name=class_name)
        self._put("Gateway", place["namespace"], place["name"], body)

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
        self._tenants.machines.pop(step.namespace, None)
        body = objects.backend()
        if self._has_address and step.namespace == "red":
            body["spec"]["clusterIP"] = steps.CLUSTER_ADDRESS
        self._put("Service", step.namespace, "web", body if step.exists else None)

    def machine(self, step):
        address, body = steps.name_machine(step.namespace, step.number), objects.backend()
        body["spec"] |= {"type": "ExternalName", "externalName": address}
        self._tenants.backends[step.namespace] = True
        self._tenants.machines[step.namespace] = address
        self._put("Service", step.namespace, "web", body)

    def assign_address(self):
        """Give red's Service its cluster address. A real API server would choose one itself."""
        self._has_address = True
        self.backend(steps.Backend("red", self._tenants.backends["red"]))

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
        for it in NAMESPACES:
            self._put("Service", it, "controller", objects.controller())
        self._list_controllers()

    def _list_controllers(self):
        entries = self.settings["controllers"] = []
        # An operator cannot send the server name that HTTPS needs.
        port = 80 if "tunnelNamespace" in self.settings else 443
        for it in NAMESPACES:
            service = f"{self._site.namespace(it)}/controller:{port}"
            entries.append({"class": f"edge-{it}", "service": service, **self._trusted()})

    def _trusted(self):
        names = filters.trusted(self._tenants.trusted) + self._vouched
        return {"trusted": names} if names else {}

    def _install_gateways(self):
        """The Service of a tenant's Gateway is in a third namespace. Its name tells whose it is."""
        if "gateways" in self.settings:
            return
        self._list_gateways()
        self._site.put("Namespace", "", PLATFORM, objects.namespace())
        for name, controller in filters.GATEWAY_CLASSES.items():
            self._site.put("GatewayClass", "", name, {"spec": {"controllerName": controller}})
        self.gateway(steps.Gateway(PLATFORM, {}))
        for it in _PROXIES:
            self.gateway(steps.Gateway(it, {}))
            self._put("Service", PLATFORM, f"proxy-{it}", objects.backend())

    def _list_gateways(self):
        entries = [f"{PLATFORM}/public"]
        for it in _PROXIES:
            entry = {"gateway": "{namespace}/{name}".format(**objects.parent(it))}
            if it not in NAMESPACES or self._tenants.target == "gateway":
                entry |= {"target": "gateway", "service": f"{PLATFORM}/proxy-{it}:80"}
                entry |= self._trusted()
            entries.append(entry)
        self.settings |= {"sources": ["ingress", "httproute"], "gateways": entries}

    def _install_traefik(self, needed=""):
        for namespace in NAMESPACES if needed == "check" else ():
            self._put("Middleware", namespace, needed, {"spec": filters.CHECK})
            self._put("Service", namespace, f"web-{needed}", filters.service(namespace, needed))
        if self._tenants.has_classes:
            return
        self._tenants.has_classes = True
        controller = _NGINX if self._tenants.has_nginx else _TRAEFIK
        for name in ("edge-red", "lan-red"):
            self._site.put("IngressClass", "", name, {"spec": {"controller": controller}})
        for namespace in NAMESPACES:
            for kind, spec in filters.MIDDLEWARES.items():
                self._put("Middleware", namespace, kind, {"spec": spec})
                self._put("Service", namespace, f"web-{kind}", filters.service(namespace, kind))
