"""Chooses the operator's tunnels for a stack, and says when the stack can expose no host yet."""

from collections.abc import Mapping, Sequence

from pic.cli.setup.questions import confirm
from pic.cluster import listing
from pic.cluster.listing import Transport
from pic.core import wording
from pic.core.errors import ClusterError
from pic.settings.kinds import BY_NAME, TUNNEL
from pic.settings.parse import Settings, Tenants
from pic.snapshot.parse import parse_identity
from pic.targets.base.setup import NEEDED, Ask, Line, Rerun, ask_until_valid

TRUST_QUESTION = """All tunnels are in namespace {}, and every host would use them.
Is the platform team the only one that can create tunnels there? [y/n] """
NAMESPACE_QUESTION = """These namespaces have tunnels: {}.
Choose one in which only the platform team can create tunnels.
Which namespace should all hosts use? """
NAME_QUESTION = """The tunnels of namespace {} are {}.
Which tunnel should a host use by default? """

# The names of the tunnels in each namespace.
type Tunnels = Mapping[str, Sequence[str]]


def read(transport: Transport, settings: Settings) -> Tunnels | None:
    """Return the tunnels; None if the stack needs none, or pic cannot list them."""
    if not settings.capabilities.objects:
        return None
    try:
        listed = listing.list_objects(transport, listing.Listing(BY_NAME[TUNNEL]))
    except ClusterError:
        # The list of what the cluster lacks already contains the CRD or the permission.
        return None
    tunnels: dict[str, list[str]] = {}
    for namespace, name in sorted(set(map(parse_identity, listed))):
        tunnels.setdefault(namespace, []).append(name)
    return tunnels


def choose(tunnels: Tunnels, settings: Settings, ask: Ask) -> dict[str, str]:
    """Return the settings for the namespace of the tunnels and for the default one among them."""
    is_open = tunnels and not (settings.tunnel_namespace or settings.tunnel_namespaces)
    namespace = _choose_namespace(tuple(tunnels), settings, ask) if is_open else ""
    if not namespace:
        return {}
    names = tunnels[namespace]
    default = settings.default_tunnel
    # A stack that is bound already keeps its default tunnel, and so does one that names it.
    if settings.cluster_id or default in names or default != Settings().default_tunnel:
        return {"tunnelNamespace": namespace}
    question = NAME_QUESTION.format(namespace, ", ".join(names))
    name = names[0] if len(names) == 1 else _ask_for_choice(names, question, ask)
    return {"tunnelNamespace": namespace, **({"defaultTunnel": name} if name else {})}


def _choose_namespace(namespaces: Sequence[str], settings: Settings, ask: Ask) -> str:
    if len(namespaces) > 1:
        return _ask_for_choice(namespaces, NAMESPACE_QUESTION.format(", ".join(namespaces)), ask)
    # A tenant who made the only tunnel would otherwise get the hosts of all, and the register.
    is_trusted = settings.tenants is Tenants.ONE or confirm(
        ask, TRUST_QUESTION.format(namespaces[0]), needed=NEEDED
    )
    return namespaces[0] if is_trusted else ""


def _ask_for_choice(names: Sequence[str], question: str, ask: Ask) -> str:
    problem = f"Answer one of {', '.join(names)}."
    return ask_until_valid(
        ask, question, lambda answer: "" if answer in names else problem, needed=NEEDED
    )


def describe_open_choice(tunnels: Tunnels, settings: Settings) -> Sequence[Line]:
    """Return which choice about tunnels is still open, with the remedy; nothing if none is."""
    namespace = settings.tunnel_namespace
    default = settings.default_tunnel
    # A namespace without tunnels is a choice too. `describe_missing_tunnel` reports it.
    if settings.tunnel_namespaces or (namespace and default in tunnels.get(namespace, (default,))):
        return ()
    if namespace:
        name = tunnels[namespace][0] if len(tunnels[namespace]) == 1 else "NAME"
        return (
            f"Namespace {namespace} has no tunnel {default}."
            f" It has {', '.join(tunnels[namespace])}.",
            "pic exposes only hosts that name their tunnel, until you choose a default:",
            Rerun("  ", f"--config defaultTunnel={name}"),
        )
    where = ", ".join(tunnels) or "none yet"
    return (
        f"{wording.name_setting('tunnelNamespace')} is not set. Namespaces with tunnels: {where}.",
        "pic exposes no new host until you choose where the tunnels are.",
        *_suggest_namespace_flag(tunnels),
        "To use the tunnels in the namespace of each Ingress:",
        Rerun("  ", "--config tunnelNamespaces=."),
    )


def describe_missing_tunnel(tunnels: Tunnels, settings: Settings) -> Sequence[Line]:
    """Return the remedy if none of the namespaces that the stack names has a tunnel yet."""
    named = [
        namespace
        for namespace in (settings.tunnel_namespace, *settings.tunnel_namespaces)
        if namespace
    ]
    is_anywhere = "." in named
    if not named or (tunnels and is_anywhere) or tunnels.keys() & set(named):
        return ()
    where = "the namespace of any Ingress" if is_anywhere else f"namespace {' or '.join(named)}"
    lines: list[Line] = [
        f"There is no PangolinTunnel in {where}, so pic cannot expose a host.",
        f"Create a tunnel named {settings.default_tunnel} there ({wording.format_command('help')}"
        " operator). Then run:",
        Rerun("  "),
    ]
    if tunnels:
        lines += [
            f"Namespaces with tunnels: {', '.join(tunnels)}.",
            *_suggest_namespace_flag(tunnels),
        ]
    return lines


def _suggest_namespace_flag(tunnels: Tunnels) -> Sequence[Line]:
    example = next(iter(tunnels)) if len(tunnels) == 1 else "NAMESPACE"
    return (
        "To use a namespace in which only the platform team can create tunnels:",
        Rerun("  ", f"--tunnel-namespace {example}"),
    )
