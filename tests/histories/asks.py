"""Keeps what tenants have written, and says what the docs make of it for each host."""

import re
from collections import Counter
from dataclasses import dataclass, field
from fnmatch import fnmatch
from typing import NamedTuple

from tests.histories import strange_keys
from tests.histories.directory import Directory
from tests.histories.doors import LOCKS, NOBODY, OPEN, STRANGERS, Door, admitted
from tests.histories.pangolin import SITES
from tests.histories.steps import (
    COMMON_HOST,
    NAMESPACES,
    PLUGINS,
    PORTS,
    RECORDS,
    full_name,
    gateway_of,
)

SECRET_REFS = {
    "password-secret-ref": "password",
    "pincode-secret-ref": "pincode",
    "basic-auth-secret-ref": "basic",
}
MISSPELT, MISSPELT_USERS = "password-secretref", "sso-user"
MISSPELT_KEYS = {MISSPELT: "password-secret-ref", MISSPELT_USERS: "sso-users"}
# pic does not know this annotation, but it sounds like a protection.
UNKNOWN_LOGIN = "login"
UNREADABLE = "maybe"
UNKNOWN_COUNTRY = "- deny country UK"
RESERVED = (
    *("host-header", "tls-server-name", "domain-name", "subdomain"),
    *("backend-scheme", "rewrite-path", "rewrite-type"),
)
_KEEPING_OUT = ("list", "login", "check")
_LISTS = {"sso-roles": "roles", "sso-users": "users"}
# What a denial plainly means beyond what Pangolin makes of it.
_MEANT_PATHS = {
    ("DROP", "PATH", "/admin*"): ("/admin/*", "/admin*/*"),
    ("DROP", "PATH", "/admin/.*"): ("/admin/*",),
}
_EVERY_ADDRESS = (("DROP", "CIDR", "0.0.0.0/0"), ("DROP", "CIDR", "::/0"))
_ACTIONS = {"allow": "ACCEPT", "deny": "DROP", "pass": "PASS"}


def rule(line):
    """Return a rule as Pangolin has it."""
    action, match, value = line.removeprefix("- ").split()
    return _ACTIONS[action], match.upper().replace("-", "_"), value


def is_invalid(value):
    return value in ("", UNREADABLE) or UNKNOWN_COUNTRY in value


def has_stopping_mistake(annotations):
    """Say whether an invalid value stops anything. An invalid health check does not."""
    return any(
        is_invalid(value) and not key.startswith(("health-check", "sticky-session"))
        for key, value in annotations.items()
    )


def _with_defaults(annotations, inherited):
    """Return a route's annotations with its Gateway's. A list that only denies goes first."""
    merged = annotations | inherited
    if "rules" in inherited and annotations.get("rules", UNREADABLE) != UNREADABLE:
        if _only_denies(inherited):
            merged["rules"] = f"{inherited['rules']}\n{annotations['rules']}"
        elif _only_denies(annotations):
            merged["rules"] = f"{annotations['rules']}\n{inherited['rules']}"
        else:
            merged["rules"] = annotations["rules"]
    return merged


def _only_denies(annotations):
    return all(line.startswith("- deny") for line in annotations.get("rules", "").splitlines())


def _has_unclear_key(annotations):
    if strange_keys.has_any(annotations, strange_keys.UNPREFIXED):
        return True
    return not annotations.keys().isdisjoint(strange_keys.GUESSED)


def _only_allows_addresses(rules):
    return bool(rules) and all(rule[:2] in (("ACCEPT", "IP"), ("ACCEPT", "CIDR")) for rule in rules)


def _read_rules(value):
    """Return the rules of an annotation, with those that its denials plainly mean."""
    rules = []
    for written in map(rule, value.splitlines()):
        rules.append(written)
        rules.extend(("DROP", "PATH", path) for path in _MEANT_PATHS.get(written, ()))
    if rules[-1:] == [("DROP", "PATH", "/*")]:
        rules.extend(_EVERY_ADDRESS)
    return tuple(dict.fromkeys(rules))


def is_strict(settings):
    return settings.get("foreignProtection") not in ("warn", "ignore")


def is_allowed(namespace, address, port, settings):
    return f"{address}:{port}" in settings.get("addressPolicy", {}).get(namespace, ())


def _names(value):
    separators = r"[,;\s]+" if "@" in value else ","
    return [name.strip() for name in re.split(separators, value.strip())]


def list_member_names(annotations):
    """Return the part and the name of each role and user in some annotations."""
    return [
        (part, name)
        for key, part in _LISTS.items()
        for name in _names(annotations.get(key, ""))
        if name
    ]


def _find_mistyped_roles(value, roles):
    """Yield the id of each role in an item such as `ops` or `Ops Devs`. All roles are one word."""
    ids = {name.lower(): number for name, number in roles.items()}
    for item in set(_names(value)).difference(roles):
        words = item.lower().replace(";", " ").split()
        if ids.keys() >= set(words):
            yield from map(ids.get, words)


class Ask(NamedTuple):
    """What one Ingress or Service asks for at one host.

    Attributes:
        named: The parts of the door that it speaks of.
        is_flawed: Whether it has a problem for which a live host is kept.
        needs_login: Whether a host without a login has to get one, also if it is kept.
        says_no_sso: Whether it opts out of `pic:defaultLogin`.
        is_unmet: Whether a Secret is unusable, or the target lacks a protection that it names.
        gateway: The Gateway, for an HTTPRoute.
        is_proxied: Whether it asks for a way through a controller or a Gateway.
        has_list: Whether that proxy has an address list in front of it.
        loses_filter: Whether it has a login or an address list of a proxy that it bypasses.
        requires_login: Whether it has `require-login`.
        is_unclear: Whether it has an unknown or unprefixed key that sounds like a protection, or
            rules that only allow addresses.
        has_foreign_key: Whether it has the annotation of another controller's login or list.
        has_unknown_key: Whether it has any other unknown key under pic's prefix.
        lacks_only_names: Whether its only flaw is a name that is unknown, former or shared.
        outdated: The members of its door who only stay if they are deployed, since it has no
            present name of theirs.
    """

    namespace: str
    door: Door = OPEN
    named: frozenset = frozenset()
    is_flawed: bool = False
    needs_login: bool = False
    says_no_sso: bool = False
    is_unmet: bool = False
    gateway: str = ""
    is_proxied: bool = False
    has_list: bool = False
    loses_filter: bool = False
    requires_login: bool = False
    is_unclear: bool = False
    has_foreign_key: bool = False
    has_unknown_key: bool = False
    lacks_only_names: bool = False
    outdated: frozenset = frozenset()

    @property
    def is_public(self):
        """Whether the access that it asks for lets a stranger in, on any path."""
        door = self.door.but(enabled=True)
        if self.requires_login or self.is_unclear:
            door = door.but(sso=True)
        return bool(admitted(door) & STRANGERS)

    @property
    def challenged(self):
        """The visits of strangers that its rules send to a login for which it asks."""
        if not (self.door.has_login or self.requires_login or self.is_unclear):
            return NOBODY
        ruled = OPEN.but(rules=self.door.rules)
        return STRANGERS & (admitted(ruled) - admitted(ruled.but(sso=True)))

    @property
    def wants_protection(self):
        """Whether a host has to close if it cannot get the access that this asks for."""
        return not self.is_public or bool(self.challenged)

    @property
    def exposes_filtered(self):
        """Whether strangers would get past a filter of a proxy, and nothing says that they may."""
        has_answer = self.says_no_sso or self.door.has_login or self.requires_login
        return self.loses_filter and self.is_public and not has_answer

    @property
    def touched(self):
        """The parts that pic may set for it. Roles and users are one list."""
        members = {"roles", "users"}
        return self.named | members if self.door.private or self.named & members else self.named


@dataclass
class Tenants:
    """The objects of both namespaces.

    Attributes:
        ingresses: The annotations, by a name such as `red/a`.
        deselected: The same for the Ingresses that have lost their class.
        asked: The hosts that each of them has ever asked for.
        services: The annotations of the Service with the ports, by namespace.
        directory: The roles and accounts of the organisation.
        ways: What each Ingress leads to: `controller`, `gateway`, `hosted`, or else its Service.
        parents: The Gateway of each Ingress that is an HTTPRoute.
        gateways: The last step for each Gateway.
        records: The number of the address, by namespace and DNS record.
        locals: The state of each Ingress that stays local, by namespace and host.
        filters: The last `Filter` of each Ingress.
        beside: The last `Neighbour`, by namespace and host.
        shares: The annotations of the route for the common host, by namespace.
        target: That of the Gateways in the tenants' namespaces.
        has_classes: Whether the cluster has Traefik's IngressClasses and Middlewares.
        has_nginx: Whether those classes are nginx's instead.
        ports: The port of each Ingress's backend.
        hosts: The host that an Ingress names, if its own name does not tell.
        second_names: The further host of each Ingress.
        renamed: How often each Ingress or neighbour has got another name.
        plugins: What the Middleware `plugin` runs, by namespace, once that has changed.
        trusted: As in `Trust`.
        existing: The namespace and the name of each Service.
        machines: The address of the Service of the Ingresses, by namespace, if it is external.
        served: The last `Serve` of each source, the oldest source first.
        workloads: Those of the `SERVICES` that exist.
        front: The last `Front`.
        hostless: The last `Hostless`, unless it has deleted the route.
    """

    ingresses: dict = field(default_factory=dict)
    deselected: dict = field(default_factory=dict)
    asked: dict = field(default_factory=dict)
    services: dict = field(default_factory=dict)
    secrets: dict = field(default_factory=lambda: dict.fromkeys(NAMESPACES, "first"))
    backends: dict = field(default_factory=lambda: dict.fromkeys(NAMESPACES, True))
    namespaces: dict = field(default_factory=lambda: {it: {} for it in NAMESPACES})
    directory: Directory = field(default_factory=Directory)
    ways: dict = field(default_factory=dict)
    parents: dict = field(default_factory=dict)
    gateways: dict = field(default_factory=dict)
    records: dict = field(default_factory=dict)
    locals: dict = field(default_factory=dict)
    filters: dict = field(default_factory=dict)
    beside: dict = field(default_factory=dict)
    shares: dict = field(default_factory=dict)
    target: str = "gateway"
    has_classes: bool = False
    has_nginx: bool = False
    ports: dict = field(default_factory=dict)
    hosts: dict = field(default_factory=dict)
    second_names: dict = field(default_factory=dict)
    renamed: Counter = field(default_factory=Counter)
    plugins: dict = field(default_factory=dict)
    trusted: tuple = ()
    existing: set = field(default_factory=set)
    machines: dict = field(default_factory=dict)
    served: dict = field(default_factory=dict)
    workloads: set = field(default_factory=set)
    front: object = None
    hostless: object = None

    @property
    def all_ingresses(self):
        return self.ingresses | self.deselected

    def apply(self, step):
        self.deselected.pop(step.ingress, None)
        ingress, annotations = step.ingress, step.annotations
        self.ways[ingress], self.parents[ingress] = "", gateway_of(ingress, step.route)
        if step.route == "hosted" or step.route == self.target == "gateway":
            self.ways[ingress] = step.route
        elif step.through and not step.route:
            self.ways[ingress] = "controller"
        if self.ways[ingress] or step.route == "gateway":
            annotations = {key: it for key, it in annotations.items() if key not in RESERVED}
        self.ingresses[ingress], self.ports[ingress] = annotations, step.port
        self.asked.setdefault(ingress, set()).update((self.named(ingress), *self._hosts(ingress)))
        self.note_names()

    def note_names(self):
        """Remember the present names, and the accounts that a list has by one of them."""
        self.directory.note_names()
        for annotations in self.ingresses.values():
            for part, name in list_member_names(annotations):
                if part == "users":
                    self.directory.listed |= self.directory.find_present(part, name)

    def named(self, ingress):
        """Return the host in the rule of an Ingress, which `subdomain` may replace."""
        return self.hosts.get(ingress) or ingress.partition("/")[2][0]

    def list_names(self, ingress):
        """Return the hosts in all rules of an Ingress."""
        first, second = self.named(ingress), self.second_names.get(ingress, "")
        if second in ("", first) or "subdomain" in self.ingresses[ingress]:
            return [first]
        return [first, second]

    def object_name(self, ingress):
        """Return the name that an Ingress or a neighbour has in the cluster."""
        name, count = ingress.partition("/")[2], self.renamed[ingress]
        return f"{name}-v{count}" if count else name

    def source(self, ingress):
        """Return what pic tells a source by: whether it is a route, and where it is."""
        return bool(self.parents[ingress]), ingress, self.object_name(ingress)

    def asking(self, host):
        """Return the names of the Ingresses that ask for a host."""
        return [it for it in self.ingresses if self.is_asking(it, host)]

    def asks(self, host, settings):
        """Return those of the `wishes` that `pic:hostPolicy` allows."""
        wishes, policy = self.wishes(host, settings), settings.get("hostPolicy")
        if not policy or host in PORTS:
            return wishes
        name = full_name(host[0])
        allowed = {key for key, names in policy.items() if any(fnmatch(name, it) for it in names)}
        return [it for it in wishes if it.namespace in allowed]

    def wishes(self, host, settings):
        """Return what is asked for at a host in the namespaces that a stack reads."""
        if host in PORTS:
            found = self._of_port(host, settings)
        elif host in RECORDS:
            found = (Ask(it) for it in NAMESPACES if self.records.get((it, host)))
        else:
            found = self._of_host(host, settings)
        return [it for it in found if it.namespace in (settings.get("namespaces") or NAMESPACES)]

    def sharing(self, settings):
        """Return those of the `shares` that a stack reads, and that `pic:hostPolicy` allows."""
        policy = settings.get("hostPolicy") or dict.fromkeys(NAMESPACES, ("*",))
        return {
            namespace: annotations
            for namespace, annotations in self.shares.items()
            if namespace in (settings.get("namespaces") or NAMESPACES)
            and any(fnmatch(full_name(COMMON_HOST), it) for it in policy[namespace])
        }

    def filter_of(self, ingress):
        return self.filters[ingress].filter if ingress in self.filters else ""

    def second_filter_of(self, ingress):
        is_traefik = ingress.startswith("red/") and not self.has_nginx
        has_one = ingress in self.filters and is_traefik and self.ways[ingress] == "controller"
        return self.filters[ingress].beside if has_one else ""

    def plugin_of(self, namespace):
        return self.plugins.get(namespace, PLUGINS[0])

    def is_asking(self, ingress, host):
        return self.ingresses[ingress].get("enabled") != "false" and host in self._hosts(ingress)

    def is_switched_off(self, host, namespaces=NAMESPACES):
        """Say whether an Ingress that has had a host says `enabled: "false"`."""
        off = (name for name, it in self.ingresses.items() if it.get("enabled") == "false")
        return any(host in self.asked[it] and it.partition("/")[0] in namespaces for it in off)

    def switched_off(self, host):
        """Return the Ingresses that would get to a host, were it not for `enabled: "false"`."""
        found = []
        for ingress, annotations in self.ingresses.items():
            parent = self.gateways.get(self.parents[ingress])
            is_attached = parent is None or (parent.annotations is not None and parent.admits)
            if (
                annotations.get("enabled") == "false"
                and host in self._hosts(ingress)
                and is_attached
            ):
                found.append(ingress)
        return found

    def on_gateway(self, namespace):
        """Return the annotations of a Gateway."""
        return (self.gateways[namespace].annotations or {}) if namespace else {}

    def _hosts(self, ingress):
        if subdomain := self.ingresses[ingress].get("subdomain"):
            return [subdomain]
        return self.list_names(ingress)

    def read_ask(self, ingress, settings):
        """Return what an Ingress asks for, together with its Gateway."""
        annotations, inherited = self.ingresses[ingress], self.on_gateway(self.parents[ingress])
        return self._ask(ingress, _with_defaults(annotations, inherited), settings)

    def read_inherited(self, ingress, settings):
        """Return the door that the Gateway of a route asks for."""
        return self._ask(ingress, self.on_gateway(self.parents[ingress]), settings).door

    def has_forbidden_address(self, ingress, settings):
        """Say whether an Ingress leads straight to a machine that `pic:addressPolicy` lacks."""
        namespace = ingress.partition("/")[0]
        if self.ways[ingress] or namespace not in self.machines:
            return False
        return not is_allowed(namespace, self.machines[namespace], self.ports[ingress], settings)

    def _of_host(self, host, settings):
        for ingress, annotations in self.ingresses.items():
            if annotations.get("enabled") == "false" or host not in self.asked[ingress]:
                continue
            inherited = self.on_gateway(self.parents[ingress])
            ask = self.read_ask(ingress, settings)
            if has_stopping_mistake(annotations):
                ask = ask._replace(is_flawed=True, lacks_only_names=False)
            if host in self._hosts(ingress):
                yield ask
                # The login of the Gateway limits the route's as that of a second route would.
                # So does its list of rules, unless one of the two lists only denies.
                has_two_lists = not (_only_denies(inherited) or _only_denies(annotations))
                if has_two_lists or ("sso" in inherited and ask.named - {"sso", "blocked"}):
                    yield self._ask(ingress, inherited, settings)
            elif ask.is_flawed:
                # It keeps the hosts that it had, whichever it asks for now.
                door = ask.door.but(enabled=False, blocked=False)
                yield Ask(ask.namespace, door, ask.named, is_flawed=True)

    def _has_no_way(self, ingress, settings):
        """Say whether the backend of an Ingress is missing, or its controller is out of reach."""
        namespace = ingress.partition("/")[0]
        ways = {
            self.ways[it]
            for it, annotations in self.ingresses.items()
            if it.startswith(namespace)
            and annotations.get("enabled") != "false"
            and set(self._hosts(it)) & set(self._hosts(ingress))
        }
        parent = self.gateways.get(self.parents[ingress])
        if len(ways) > 1 or (parent and (parent.annotations is None or not parent.admits)):
            return True
        if not self.ways[ingress]:
            # Pangolin cannot express an ExtensionRef.
            has_extension = bool(parent) and self.filter_of(ingress) == "plugin"
            is_forbidden = self.has_forbidden_address(ingress, settings)
            return has_extension or is_forbidden or not self.backends[namespace]
        is_private = self.ingresses[ingress].get("visibility") == "private"
        if parent:
            return is_private
        return is_private or not (settings.get("hostPolicy") or settings.get("tenants"))

    def _ask(self, ingress, annotations, settings):
        namespace = ingress.partition("/")[0]
        around = self.namespaces[namespace]
        parts = dict(self.read_parts(namespace, annotations))
        is_private = annotations.get("visibility") == "private"
        has_members = not parts.keys().isdisjoint(("roles", "users"))
        # An Ingress that has its own word on the login is not overruled by its Namespace.
        # Nor is one whose rules admit no stranger.
        is_open = admitted(OPEN.but(rules=parts.get("rules", ()))) & STRANGERS
        is_said = (
            annotations.get("sso", "true" if "sso" in around and is_open else "false") != "false"
        )
        is_implied = has_members or is_private or "sso-provider" in annotations
        if is_said or is_implied or MISSPELT_KEYS.keys() & annotations:
            parts["sso"] = True
        if annotations.get("block-access", "false") != "false":
            parts["blocked"] = True
        is_impossible = is_private and not parts.keys().isdisjoint((*LOCKS, "rules", "whitelist"))
        if is_private:
            parts["private"] = True
        is_flawed = is_impossible or self._is_flawed(namespace, annotations)
        is_flawed = is_flawed or self._has_no_way(ingress, settings)
        is_public = bool(admitted(Door(**parts)) & STRANGERS)
        is_flawed = is_flawed or (is_public and self._relies_on_filter(ingress, settings))
        requires_login = annotations.get("require-login", "false") != "false"
        says_no_sso = annotations.get("sso") == "false"
        is_allow_list = _only_allows_addresses(parts.get("rules")) and not Door(**parts).has_login
        is_unclear = is_public and (_has_unclear_key(annotations) or is_allow_list)
        is_unsupported = "pangolin" in settings["targets"] and parts.keys() - {"sso", "blocked"}
        lacks_secret = parts.keys() & LOCKS.keys() and not self.has_secret(namespace, settings)
        is_unmet = bool(is_unsupported or lacks_secret)
        has_login = not parts.keys().isdisjoint((*LOCKS, "whitelist"))
        is_flawed = is_flawed or is_unmet or is_unclear
        lacks_names = self._lacks_names(annotations)
        return Ask(
            namespace,
            Door(**parts),
            frozenset(parts),
            is_flawed or lacks_names,
            needs_login="sso" in parts or has_login,
            says_no_sso=says_no_sso,
            is_unmet=is_unmet,
            gateway=self.parents[ingress],
            is_proxied=bool(self.ways[ingress]),
            has_list=bool(self.ways[ingress]) and self.filter_of(ingress) == "list",
            loses_filter=self._loses_filter(ingress),
            requires_login=requires_login,
            is_unclear=is_unclear,
            has_foreign_key=strange_keys.has_any(annotations, strange_keys.FOREIGN),
            has_unknown_key=not annotations.keys().isdisjoint(strange_keys.UNKNOWN),
            lacks_only_names=lacks_names and not is_flawed,
            outdated=self._find_others(annotations, self.directory.find_present),
        )

    def _loses_filter(self, ingress):
        has_key = strange_keys.has_any(self.ingresses[ingress], strange_keys.FOREIGN)
        return not self.ways[ingress] and (has_key or self.filter_of(ingress) in _KEEPING_OUT)

    def _relies_on_filter(self, ingress, settings):
        """Say whether an Ingress may have to wait, since Pangolin does not apply its filter."""
        is_direct = not self.ways[ingress]
        has_filter = bool(self.filter_of(ingress)) or self._loses_filter(ingress)
        return is_direct and has_filter and is_strict(settings)

    def read_parts(self, namespace, annotations):
        for key, value in annotations.items():
            if key in _LISTS:
                yield _LISTS[key], self._find_possible({key: value})
            elif key == "whitelist-emails":
                yield "whitelist", frozenset(_names(value))
            elif key == "rules":
                yield "rules", () if value == UNREADABLE else _read_rules(value)
            elif key in SECRET_REFS:
                yield SECRET_REFS[key], f"{namespace}-{self.get_secret_version(namespace)}"

    def _find_possible(self, annotations):
        """Return all roles and users whom some annotations may admit or keep."""
        mistyped = _find_mistyped_roles(annotations.get("sso-roles", ""), self.directory.roles)
        named = (
            self.directory.find_possible(*written) for written in list_member_names(annotations)
        )
        return frozenset(mistyped).union(*named)

    def _find_others(self, annotations, find):
        """Return the possible members of some annotations that `find` gives for no name."""
        found = (find(*written) for written in list_member_names(annotations))
        return self._find_possible(annotations).difference(*found)

    def find_unsure(self, annotations):
        """Return the members for whom it depends on the deployed list whether they are named."""
        return self._find_others(annotations, self.directory.find_sure)

    def get_secret_version(self, namespace):
        return "second" if self.secrets[namespace] == "second" else "first"

    def has_secret(self, namespace, settings):
        return self.secrets[namespace] in ("first", "second") and settings.get("readSecrets")

    def _lacks_names(self, annotations):
        names = set(list_member_names(annotations)) - {("roles", "Admin")}
        return not all(self.directory.find_sure(*written) for written in names)

    def _is_flawed(self, namespace, annotations):
        return bool(
            has_stopping_mistake(annotations)
            or MISSPELT_KEYS.keys() & annotations
            or self.namespaces[namespace]
            or not set(_names(annotations.get("tunnel-name", SITES[0]))) <= set(SITES)
        )

    def _of_port(self, host, settings):
        """Yield a blocked door for a port that must close, and a disabled one if none may open."""
        protocol, _, number = host.partition(":")
        for namespace, annotations in self.services.items():
            listed = annotations.get(f"{protocol}-ports", "")
            if number not in listed and UNREADABLE not in listed:
                continue
            is_closed = (
                not {"sso", "block-access"}.isdisjoint(annotations)
                or annotations.get("enabled") == "false"
                or host not in settings.get("portPolicy", {}).get(namespace, ())
            )
            is_flawed = UNREADABLE in listed or annotations.get("tunnel-name") == "nowhere"
            is_barred = bool(self.namespaces[namespace])
            door = Door(enabled=not is_barred, blocked=is_closed and number in listed)
            yield Ask(namespace, door, is_flawed=is_flawed or is_barred)
