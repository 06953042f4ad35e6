"""Declares the children of a component as its state has them. No I/O."""

from collections.abc import Iterator, Sequence

from pic.backend import components
from pic.core.json_values import Raw, as_map, as_str
from pic.targets.base.interface import Declaration, Declarations, Provider

_PROVIDER = "pulumi:providers:"


def build_stored_declarations(
    children: Sequence[Raw], kubernetes: Provider
) -> Iterator[Declarations]:
    """Yield the declarations of a component's children, exactly as the state has them."""
    providers = {"kubernetes": kubernetes}
    groups: dict[str, list[Raw]] = {}
    for entry in children:
        token = as_str(entry.get("type"))
        if not token.startswith(_PROVIDER):
            groups.setdefault(token, []).append(entry)
            continue
        inputs = as_map(entry.get("inputs"), "inputs")
        own = {key: value for key, value in inputs.items() if not key.startswith("__")}
        package = token.removeprefix(_PROVIDER)
        providers.setdefault(package, Provider(package, components.get_child_name(entry), own))
    for package, provider in providers.items():
        yield Declarations(f"{package}:", "", provider, "")
    for token, entries in groups.items():
        seconds = as_map(entries[0].get("customTimeouts"), "customTimeouts").get("delete")
        provider = providers[token.partition(":")[0]]
        timeout = f"{seconds}s" if seconds else ""
        yield Declarations(token, "", provider, timeout, [*map(_parse_stored_declaration, entries)])


def _parse_stored_declaration(entry: Raw) -> Declaration:
    return Declaration(components.get_child_name(entry), as_map(entry.get("inputs"), "inputs"))
