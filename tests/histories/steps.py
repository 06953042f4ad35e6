"""Names what can happen to a stack, as plain data.

A history is a list of steps, and its `repr` is Python. Each step is possible at any time, and does
nothing if what it names does not exist. So a history stays valid whichever steps are left out.

Hosts are `a` to `i` below example.com. Ports are named like `tcp:15432`, and DNS records like
`a/A`. The tenants' namespaces are `red` and `blue`, and the stacks `prod` and `edge`. Annotations
are written without pic's prefix. A key with a slash is complete, and `/rules` has no prefix at all.
"""

from dataclasses import MISSING, dataclass, field, fields

NAMESPACES = ("red", "blue")
# Has the tunnels, the common Gateway and the Services of all Gateways.
PLATFORM = "gates"
# With their `pic:stackId`.
STACKS = {"prod": "0a0a0a0a", "edge": "0b0b0b0b"}
# Few hosts let features meet. The further ones are for edits of many hosts at once.
USUAL_WORDS, FURTHER_WORDS = ("a", "b", "c", "d"), ("f", "g", "h", "i")
WORDS = (*USUAL_WORDS, *FURTHER_WORDS)
PORTS = ("tcp:15432", "tcp:15433", "udp:15353")
RECORDS = ("a/A", "b/A")
HOSTS = (*WORDS, *PORTS, *RECORDS)
# Only `Share` asks for it.
COMMON_HOST = "e"
# Only `Serve` asks for the first, and only `Front` for the second.
PATH_HOST, FRONT_HOST = "p", "q"
OTHER_WORDS = (COMMON_HOST, PATH_HOST, FRONT_HOST)
# These exist in `red` once a `Serve` has come, until a `Workload` deletes them.
SERVICES = ("web", "api", "green")
DOMAIN = "example.com"
PLUGINS = ("bouncer", "geoblock", "waf")
# That of the Service `web` in `red`.
CLUSTER_ADDRESS = "10.43.0.10"

step = dataclass(frozen=True, repr=False)


def full_name(host):
    return f"{host}.{DOMAIN}" if host in WORDS + OTHER_WORDS else host.replace("/", f".{DOMAIN}/")


def gateways_of(tenant):
    """Return the Gateways of a tenant: an Envoy in its namespace, and a Traefik in `PLATFORM`."""
    return tenant, f"for-{tenant}"


def gateway_of(ingress, route):
    """Return the Gateway that `Apply.route` means; empty for none."""
    own, hosted = gateways_of(ingress.partition("/")[0])
    return {"": "", "routes": PLATFORM, "gateway": own, "hosted": hosted}[route]


def name_machine(tenant, number):
    """Return the address of a machine outside the cluster, which tells whose it is."""
    return f"nas{number}.{tenant}.lan"


def short_name(host):
    return host.replace(f".{DOMAIN}", "")


@step
class Step:
    def __repr__(self):
        parts = []
        for it in fields(self):
            value = getattr(self, it.name)
            default = it.default if it.default_factory is MISSING else it.default_factory()
            if default is MISSING:
                parts.append(repr(value))
            elif value != default:
                parts.append(f"{it.name}={value!r}")
        return f"{type(self).__name__}({', '.join(parts)})"

    @property
    def kinds(self):
        """The names under which the step is counted."""
        name = type(self).__name__
        return [name, *(f"{name} {it}" for it in self.details())]

    def details(self):
        return ()


# The tenant


@step
class Apply(Step):
    """Create or replace an Ingress. `red/a` and `red/a2` ask for `a`, the second at /admin.

    With `through`, it has the class of the namespace's ingress controller, and opts in.
    With `route`, an HTTPRoute takes its place. With `routes`, its Gateway has that `target`. With
    `gateway` it leads through the Gateway in its namespace, and with `hosted` through the one that
    the platform team runs for its namespace.
    """

    ingress: str
    annotations: dict = field(default_factory=dict)
    port: int = 80
    through: bool = False
    route: str = ""

    def details(self):
        return [*self.annotations, *["through"] * self.through, *filter(None, [self.route])]


@step
class Gateway(Step):
    """Replace a Gateway of `gateway_of`; None deletes it. It `admits` all routes or none."""

    namespace: str
    annotations: dict | None
    admits: bool = True

    def details(self):
        return ["deleted"] if self.annotations is None else self.annotations


@step
class Dns(Step):
    """Let an Ingress ask Pi-hole for a record with an address of its namespace; 0 deletes it."""

    namespace: str
    record: str
    address: int = 1


@step
class Local(Step):
    """Let a namespace have an Ingress without a class for a host: `plain`, `listed` or `gone`.

    Every ingress controller serves it. A `listed` one has an address allow list.
    """

    namespace: str
    host: str
    state: str

    def details(self):
        return [self.state]


@step
class Filter(Step):
    """Put a `list`, a `login`, a `plugin`, something `harmless` or nothing in front of an Ingress.

    A `check` asks another service, as `forwardAuth` and `auth-url` do. The filter is written as the
    proxy of the Ingress reads it, and stays when the Ingress is applied again. From then on, an
    IngressClass says that the controller of `red` is Traefik, unless `UseNginx` came first.

    Attributes:
        on_service: Whether a controller finds it on the Service, and not on the Ingress.
        beside: A second filter, which the settings always trust: a `file` that pic cannot read, or
            a `bouncer`, which is an external check. Only an Ingress of red's Traefik gets it.
    """

    ingress: str
    filter: str
    on_service: bool = False
    beside: str = ""

    def details(self):
        second = [f"beside a {self.beside}"] if self.beside else []
        return [self.filter or "none", *["on a Service"] * self.on_service, *second]


@step
class Neighbour(Step):
    """Let a namespace have a route for a path of a host that does not ask to be exposed.

    Attributes:
        form: An Ingress of Traefik's `second class`, an `IngressRoute`, or a disabled `HTTPRoute`
            on the Gateways of both tenants. A `sibling` is an Ingress with the class of red's
            controller and no `enabled`. An empty form deletes the route.
        filter: As in `Filter`.
    """

    namespace: str
    host: str
    form: str
    filter: str = ""
    path: str = "/admin"

    def details(self):
        return [f"{self.form or 'deleted'} {self.filter}".strip()]


@step
class Plugin(Step):
    """Let the filter `plugin` of a namespace run another of the `PLUGINS`."""

    namespace: str
    name: str


@step
class RenameSource(Step):
    """Create an Ingress or a route under another name, and delete the old one.

    Later steps still call it by its first name. That of a `Neighbour` is like `blue/beside-a`.
    """

    ingress: str


@step
class RenameHost(Step):
    """Let an Ingress name another host, also when it is applied again."""

    ingress: str
    host: str


@step
class SecondName(Step):
    """Let an Ingress name a further host while it has no `subdomain`; an empty one ends that."""

    ingress: str
    host: str


@step
class Share(Step):
    """Apply a route for `COMMON_HOST` through a Gateway for both tenants; None deletes it."""

    namespace: str
    annotations: dict | None

    def details(self):
        return ["deleted"] if self.annotations is None else self.annotations


@step
class Serve(Step):
    """Create or replace a source of `PATH_HOST` in `red`. Without paths, delete it.

    The source `route` is an HTTPRoute, and any other an Ingress. `written_paths` reads the paths.
    """

    source: str
    paths: tuple
    annotations: dict = field(default_factory=dict)

    @property
    def is_route(self):
        return self.source == "route"

    def details(self):
        return self.annotations


@step
class Workload(Step):
    """Delete one of the `SERVICES`, or create it again."""

    name: str
    exists: bool


@step
class Front(Step):
    """Apply red's route for `FRONT_HOST` through the Gateway for both tenants."""

    annotations: dict
    has_list: bool = False


@step
class Hostless(Step):
    """Apply a route of `blue` without hostnames at that Gateway. An empty path deletes it."""

    path: str
    annotations: dict = field(default_factory=dict)
    has_list: bool = False


@step
class Deselect(Step):
    """Give an Ingress these annotations, and a class that nothing serves. `Apply` ends that."""

    ingress: str
    annotations: dict


@step
class Delete(Step):
    ingress: str


@step
class Secret(Step):
    """Give the Secret `door` its first or second value, or make it `unlabelled` or `gone`."""

    namespace: str
    state: str

    def details(self):
        return [self.state]


@step
class Ports(Step):
    """Create or replace the Service `db`; None deletes it."""

    namespace: str
    annotations: dict | None

    def details(self):
        return ["deleted"] if self.annotations is None else self.annotations


@step
class Backend(Step):
    """Delete the Service of the Ingresses, or create it again."""

    namespace: str
    exists: bool


@step
class Machine(Step):
    """Make the Service of the Ingresses an ExternalName for a machine. `Backend` ends that."""

    namespace: str
    number: int


@step
class Namespace(Step):
    name: str
    annotations: dict

    def details(self):
        return self.annotations


# The administrator


@step
class Edit(Step):
    """Set one part of a resource in the dashboard; `dashboard.PARTS` has them."""

    host: str
    part: str
    value: object

    def details(self):
        return [self.part]


@step
class Create(Step):
    """Make a resource by hand, if the host has none.

    Attributes:
        targets: Each is a path prefix and a backend, as in `/hook web.red:80`, and may end with
            `exact` or `disabled`. Without any, all paths lead to an address outside the cluster.
    """

    host: str
    parts: dict = field(default_factory=dict)
    private: bool = False
    targets: tuple = ()

    def details(self):
        return ["private"] * self.private + ["targets"] * bool(self.targets)


@step
class Remove(Step):
    host: str


@step
class Rename(Step):
    """Give a public resource a subdomain that no Ingress asks for.

    With `to`, a resource of pic gets the name of that host instead, if no resource has it.
    """

    host: str
    to: str = ""

    def details(self):
        return ["to a host"] if self.to else []


@step
class EditIdentifier(Step):
    """Give a public resource a niceId that is not pic's."""

    host: str


@step
class RenameRole(Step):
    """Rename the role Ops, or give it its name back."""


@step
class Leave(Step):
    """Remove Ann from the organisation. The policies of resources keep her id."""


@step
class Namesake(Step):
    """Add a second account with Ann's first address, as an identity provider does."""


@step
class ChangeAddress(Step):
    """Give Ann or Bob, who are called by their first address, an address and a username."""

    user: str
    address: str


@step
class ReplaceSite(Step):
    """Delete the site with all its targets. The next pod of the chart creates it with a new id."""


@step
class Backup(Step):
    """Copy the database of Pangolin."""


@step
class Restore(Step):
    """Take from that copy each resource that still exists and leads to the same namespace."""


@step
class Reinstall(Step):
    """Install Pangolin again, without a resource. Devs and Ops are made in the other order."""


# The platform team


@step
class UseOperator(Step):
    """Let both stacks write PangolinResources. Only the first step of a history can do that."""

    owner_references: bool = True


@step
class UseNginx(Step):
    """Let the controller of `red` be ingress-nginx, unless a step has already made it Traefik."""


@step
class Approve(Step):
    """Run `pic acknowledge` with digests from the published status; `what` is as for `Up`.

    From then on, each deployment of the stack takes its approvals as a watcher does.
    """

    what: str
    stack: str = "prod"


@step
class Up(Step):
    """Deploy a stack.

    Attributes:
        acknowledge: Which digests of a report to pass: those of a host, that of the `refusal`, the
            one for everything that is `held`, the one for all `warnings` of one cause, those of
            a verdict such as `moved`, that of `each held` change, or `all` single ones.
        age: 0 takes them from a new `pic diff`. 1 takes them from the last report that had any,
            2 from the one before, and so on.
        again: Whether to pass every digest once more that an earlier deployment got.
        review: Whether `pic diff` runs first, and has to predict the run.
        accept: Which digests of findings to pass: the `new` ones of the last run that had any, or
            all that are `used`.
    """

    stack: str = "prod"
    acknowledge: str = ""
    take_over: str = ""
    full: bool = False
    review: bool = False
    age: int = 0
    again: bool = False
    accept: str = ""

    def details(self):
        options = "acknowledge", "take_over", "full", "review", "age", "again", "accept"
        return [it for it in options if getattr(self, it)]


@step
class Watch(Step):
    """Let the watcher of a stack work until it rests. It sleeps during all other steps.

    Attributes:
        turn: Whether the audit has the budget for a `whole` turn or a `short` one. With `none`,
            the watcher only follows the cluster.
        acknowledge: Which digests of its status to approve afterwards, as for `Up`.
    """

    stack: str = "prod"
    turn: str = "whole"
    acknowledge: str = ""

    def details(self):
        return [self.turn, *["acknowledge"] * bool(self.acknowledge)]


@step
class Diff(Step):
    stack: str = "prod"


@step
class Status(Step):
    stack: str = "prod"


@step
class Set(Step):
    """Change settings of both stacks; None removes one."""

    settings: dict

    def details(self):
        return self.settings


@step
class Target(Step):
    """Set the `target` of the Gateways in the tenants' namespaces."""

    target: str

    def details(self):
        return [self.target]


@step
class Trust(Step):
    """Set `trusted` for all proxies: each `plugin`, each `check`, or the unknown `proxy` itself."""

    what: tuple

    def details(self):
        return self.what


@step
class Divide(Step):
    """Set `pic:namespaces`. With none, `prod` reads all of them, and `edge` does not run."""

    prod: tuple
    edge: tuple


@step
class MoveRegister(Step):
    """Give both stacks a new `pic:registerNamespace`."""


@step
class Pause(Step):
    hours: int

    def details(self):
        return [f"{self.hours} h"]


@step
class Settle(Step):
    """End all faults, and run each stack twice. Every history ends with this."""


# Bad luck


@step
class Kill(Step):
    """Kill the next deployment once it has sent so many requests of a kind, before it sends more.

    Attributes:
        of: `request` or `write` for Pangolin; `cluster` for any request to the API server, and
            `register` for a write there.
    """

    after: int
    of: str = "write"

    def details(self):
        return [self.of]


@step
class Fail(Step):
    """Answer a request of the next deployment with an error; `after` and `of` are as for `Kill`.

    Attributes:
        once: Whether the same request succeeds when the run repeats it.
        effect: Whether it is carried out nevertheless.
    """

    after: int
    status: int
    of: str = "write"
    once: bool = False
    effect: bool = False

    def details(self):
        return [self.of, str(self.status)]


@step
class Outage(Step):
    """Let `pangolin` or `pihole` fail in the next deployment, until pic starts the engine."""

    of: str
    status: int = 500

    def details(self):
        return [self.of]


@step
class Forbid(Step):
    """Take one action from the key until the next such step; an empty one gives all back."""

    action: str

    def details(self):
        return [self.action or "nothing"]


@step
class Lose(Step):
    """Lose the `state` of a stack, its `register`, or `both`."""

    what: str
    stack: str = "prod"

    def details(self):
        return [self.what]


@step
class Rebuild(Step):
    """Replace the cluster, and lose the registers and the states unless they are restored.

    The targets stay. The new cluster has all objects with new uids, but no source until a later
    step applies it.

    Attributes:
        new_id: Whether `pic:clusterId` gets the id of the new cluster, so that the records in
            Pi-hole are those of another one. Otherwise it keeps the old id, which pic trusts
            since it may not read `kube-system`.
        restored: `register`, `state`, `both`, or a `refreshed state`, which has lost its copy of
            the register. The cluster then gets its new id, since only that tells it from the old.
    """

    new_id: bool = False
    restored: str = ""

    def details(self):
        return ["new id"] * self.new_id + [f"with {self.restored}"] * bool(self.restored)


@step
class HideRegister(Step):
    """Forbid pic to list ConfigMaps, or allow it again. It may still write them."""

    is_hidden: bool = True
