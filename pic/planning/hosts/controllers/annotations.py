"""Reads what the annotations of an Ingress ask of its own controller."""

import re
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase

from pic.model.ingress import Ingress, Middleware
from pic.planning.sources import selection
from pic.planning.sources.annotations import Switch, switch
from pic.planning.sources.foreign import peers, reading
from pic.planning.sources.foreign.reading import HTTPS_REDIRECTS, MIDDLEWARES, Found
from pic.planning.sources.foreign.words import Effect, Topic

_LISTS = frozenset({"ipAllowList", "ipWhiteList"})
_LOGINS = frozenset({"basicAuth", "digestAuth", "forwardAuth"})
# What a plugin does, only its code says.
_PLUGIN = "plugin"
_PROVIDER = "@kubernetescrd"
_NAMES_A_LIST = re.compile(r"(white|allow)-?list|\bacl\b|source-range")
# These may admit by address too, in a way that pic cannot see.
_OPAQUE = frozenset({Topic.SNIPPET, Topic.PLUGINS, Topic.INTERNAL})


def is_applied(key: str, class_name: str) -> bool:
    """Say whether the controller of a class applies an annotation, as far as its name tells."""
    match = reading.find(key)
    # A list of denied addresses sees only the tunnel, so it denies nobody.
    if match is None or match[0] in peers.PEERS or match[1].topic is Topic.DENIED:
        return False
    # A peer may have any class, so a name that only a peer matches says nothing.
    known = [
        it
        for it in reading.CONTROLLERS
        if it not in peers.PEERS and any(fnmatchcase(class_name, to) for to in it.classes)
    ]
    return match[0] in known or not known


class Middlewares:
    """The Middlewares of Traefik, by the names that annotations give them."""

    def __init__(self, middlewares: Iterable[Middleware]) -> None:
        self._by_name: dict[str, list[Middleware]] = {}
        for it in middlewares:
            # Two of them may have one such name, and then either may apply.
            self._by_name.setdefault(_simplified(f"{it.namespace}-{it.name}"), []).append(it)

    def of(self, ingress: Ingress) -> Mapping[str, frozenset[str]]:
        """Return the types of each middleware of an Ingress; none for one that pic cannot read."""
        listed = (ingress.annotations.get(MIDDLEWARES) or "").split(",")
        waiting, found = [it.strip() for it in listed if it.strip()], dict[str, frozenset[str]]()
        while waiting:
            name = waiting.pop(0)
            if name in found:
                continue
            own = name.removesuffix(_PROVIDER)
            matches = self._by_name.get(_simplified(own), []) if own != name else []
            found[name] = frozenset(kind for it in matches for kind in it.types)
            waiting += [link for it in matches for link in it.chain]
        return found


def _simplified(name: str) -> str:
    return re.sub(r"[^a-z0-9]+", "-", name)


def allow_lists(ingress: Ingress, middlewares: Middlewares) -> Iterator[str]:
    """Yield each thing of an Ingress that admits visitors by their address, or may do so."""
    for found in _protecting(ingress):
        if found.word.topic is Topic.ALLOWED or _NAMES_A_LIST.search(found.key.partition("/")[2]):
            yield f"the address allow list {found.key}"
        elif found.word.topic in _OPAQUE:
            yield f"{found.key}, which may be an address allow list"
    for name, types in middlewares.of(ingress).items():
        if types & _LISTS:
            yield f"the address allow list {name}"
        elif not types or _PLUGIN in types:
            yield f"the middleware {name}, which pic cannot read, and which may be an address list"


def logins(ingress: Ingress, middlewares: Middlewares) -> Iterator[str]:
    """Yield each thing of an Ingress with which its controller asks for a login."""
    for found in _protecting(ingress):
        is_login = found.word.topic in (Topic.LOGIN, Topic.BASIC)
        if is_login and is_applied(found.key.partition(" ")[0], selection.class_of(ingress)):
            yield found.key
    yield from (name for name, types in middlewares.of(ingress).items() if types & _LOGINS)


def redirect(ingress: Ingress, middlewares: Middlewares) -> str:
    """Return what redirects the visitors of an Ingress to HTTPS; empty if pic sees nothing."""
    switches = {key: switch(ingress.annotations, key) for key in HTTPS_REDIRECTS}
    causes = [name for name, types in middlewares.of(ingress).items() if "redirectScheme" in types]
    causes += [key for key, it in switches.items() if it is Switch.ON]
    # Unlike Traefik, nginx and HAProxy redirect each host that has a certificate.
    is_traefik = "traefik" in selection.class_of(ingress)
    if ingress.has_tls and not is_traefik and Switch.OFF not in switches.values():
        causes.append("spec.tls")
    return next(iter(causes), "")


def _protecting(ingress: Ingress) -> Iterator[Found]:
    own = reading.read(ingress.annotations)
    for found in (*own, *reading.implied(ingress, ())):
        if found.effect is Effect.PROTECTS and found.key != MIDDLEWARES:
            yield found
