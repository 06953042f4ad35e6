"""Finds what the fields of a Gateway or a ListenerSet put in front of its listeners. No I/O."""

from collections.abc import Iterator

from pic.core.json_values import Raw, text
from pic.model.proxies import CERTIFICATE, Filter, FilterKind
from pic.snapshot.loose import maps_at, part, word
from pic.snapshot.projection import ISTIO_TLS_MODE


def filters(spec: Raw, title: str, gateway: Raw, gateway_title: str) -> Iterator[Filter]:
    """Yield the filters of each listener.

    Args:
        spec: The projected spec of the Gateway or the ListenerSet that has the listeners.
        title: That object, as messages name it.
        gateway: The projected spec of the Gateway, whose TLS settings count for ListenerSets too.
        gateway_title: The Gateway, as messages name it.
    """
    for listener in maps_at(spec, "listeners"):
        section = text(listener.get("name"))
        if content := text(listener.get("filters")):
            name = f"listeners.filters on {title}"
            yield Filter(FilterKind.UNKNOWN, name, "pic cannot read", content, section=section)
        if listener.get("protocol") != "HTTPS":
            continue
        if _is_required(_frontend(gateway, listener.get("port")).get("validation")):
            name = f"spec.tls.frontend on {gateway_title}"
            yield Filter(FilterKind.ADDRESS_LIST, name, CERTIFICATE, section=section)
        tls = part(listener, "tls")
        is_mutual = word(tls, "options", ISTIO_TLS_MODE) in ("MUTUAL", "ISTIO_MUTUAL")
        if is_mutual or _is_required(tls.get("frontendValidation")):
            name = f"listeners.tls on {title}"
            yield Filter(FilterKind.ADDRESS_LIST, name, CERTIFICATE, section=section)


def _frontend(gateway: Raw, port: object) -> Raw:
    for entry in maps_at(gateway, "tls", "frontend", "perPort"):
        if text(entry.get("port")) == text(port):
            return part(entry, "tls")
    return part(gateway, "tls", "frontend", "default")


def _is_required(validation: object) -> bool:
    return validation is not None and word(validation, "mode") != "AllowInsecureFallback"
