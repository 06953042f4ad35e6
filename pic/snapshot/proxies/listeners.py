"""Parses the filters that a Gateway or a ListenerSet puts in front of its listeners. No I/O."""

from collections.abc import Iterator

from pic.core.json_values import Raw, as_str
from pic.model import formats
from pic.model.proxies import CERTIFICATE, Filter, FilterKind
from pic.snapshot.loose import get_map, get_maps, get_str
from pic.snapshot.projection import ISTIO_TLS_MODE


def parse_filters(spec: Raw, title: str, gateway: Raw, gateway_title: str) -> Iterator[Filter]:
    """Yield the filters of each listener.

    Args:
        spec: The projected spec of the Gateway or the ListenerSet that has the listeners.
        title: That object, as messages name it.
        gateway: The projected spec of the Gateway, whose TLS settings count for ListenerSets too.
        gateway_title: The Gateway, as messages name it.
    """
    for listener in get_maps(spec, "listeners"):
        section = as_str(listener.get("name"))
        if content := as_str(listener.get("filters")):
            name = formats.format_field_filter(formats.LISTENER_FILTERS, title)
            yield Filter(FilterKind.UNKNOWN, name, "pic cannot read", content, section=section)
        if listener.get("protocol") != "HTTPS":
            continue
        if _requires_certificate(
            _find_frontend_tls(gateway, listener.get("port")).get("validation")
        ):
            name = formats.format_field_filter(formats.FRONTEND_TLS, gateway_title)
            yield Filter(FilterKind.ADDRESS_LIST, name, CERTIFICATE, section=section)
        tls = get_map(listener, "tls")
        is_mutual = get_str(tls, "options", ISTIO_TLS_MODE) in ("MUTUAL", "ISTIO_MUTUAL")
        if is_mutual or _requires_certificate(tls.get("frontendValidation")):
            name = formats.format_field_filter(formats.LISTENER_TLS, title)
            yield Filter(FilterKind.ADDRESS_LIST, name, CERTIFICATE, section=section)


def _find_frontend_tls(gateway: Raw, port: object) -> Raw:
    for entry in get_maps(gateway, "tls", "frontend", "perPort"):
        if as_str(entry.get("port")) == as_str(port):
            return get_map(entry, "tls")
    return get_map(gateway, "tls", "frontend", "default")


def _requires_certificate(validation: object) -> bool:
    return validation is not None and get_str(validation, "mode") != "AllowInsecureFallback"
