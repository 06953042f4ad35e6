"""Decides the Host header, the TLS server name and the redirects of a health check. No I/O.

These fields follow from the resource's names and the expected status, so neither a plan nor the
state has them. They are written only along with a change of what they follow from, because a check
that passes without them might fail with them, and take its host down.

A name in a check counts as pic's if the resource has the same one. Any other is the dashboard's.
"""

from collections.abc import Mapping
from typing import NamedTuple

from pic.core.json_values import Raw, as_int, as_str
from pic.model.backends import Backend
from pic.model.pass_through import HOST_HEADER, TLS_SERVER_NAME, Option, OptionValues

# Visitors' requests carry the public name, but a check carries that of the Service by default.
HOST_ADVICE = (
    "If the backend answers an HTTP check only under its public name, set the annotation"
    f" pangolin.ingress.k8s.io/{HOST_HEADER.annotation} to that name"
)
_HEADERS = "hcHeaders"
_SERVER_NAME = "hcTlsServerName"
_FOLLOWS = "hcFollowRedirects"
_REDIRECTS = range(300, 400)


class NameChange(NamedTuple):
    """A name that a resource sends to its backends, before and after an update; empty for none."""

    old: str
    new: str


type Names = Mapping[Option, NameChange]


def compare_names(resource: Raw, wanted: OptionValues) -> Names:
    """Return the live and the wanted value of each name that pic manages for a resource."""
    return {
        option: NameChange(as_str(resource.get(option.field)).lower(), as_str(wanted[option]))
        for option in (HOST_HEADER, TLS_SERVER_NAME)
        if option in wanted
    }


def with_visitor_request(fields: Raw, names: Names) -> Raw:
    """Return a backend's fields, with a check that uses the names and sees an expected redirect."""
    is_http = fields.get("hcMode") != "tcp"
    result = dict(fields)
    for option, name in names.items():
        present = _get_name(fields, option)
        wanted = name.new if is_http else ""
        if present != wanted and present in ("", name.old, name.new):
            result.update(_build_name_field(fields, option, wanted))
    # newt follows redirects by default, and compares only the last status.
    if is_http and _expects_redirect(fields):
        result[_FOLLOWS] = False
    return result


def with_earlier_request(fields: Raw, earlier: Raw) -> Raw:
    """Return a backend's fields, with the headers, TLS name and redirects of its earlier check."""
    names = (_HEADERS, _SERVER_NAME, _FOLLOWS)
    kept = {name: earlier[name] for name in names if earlier.get(name) is not None}
    if kept.get(_FOLLOWS) is False and _expects_redirect(earlier) and not _expects_redirect(fields):
        kept[_FOLLOWS] = None
    return {**fields, **kept}


def can_inherit_request(new: Backend, old: Backend) -> bool:
    """Say whether the check of a new backend may get the headers of the one that it replaces.

    A header may be a credential, so it goes to no other machine, and to no other namespace.
    """
    if new.ip == old.ip:
        return True
    # The address of a Service is NAME.NAMESPACE.svc.DOMAIN.
    new_suffix = new.ip.split(".")[1:]
    is_same_namespace = new_suffix[1:2] == ["svc"] and new_suffix == old.ip.split(".")[1:]
    return is_same_namespace and new.path == old.path


def _expects_redirect(fields: Raw) -> bool:
    return as_int(fields.get("hcStatus")) in _REDIRECTS


def _get_name(fields: Raw, option: Option) -> str:
    if option == TLS_SERVER_NAME:
        return as_str(fields.get(_SERVER_NAME)).lower()
    hosts = filter(_is_host_header, _list_headers(fields))
    return next((as_str(header.get("value")).lower() for header in hosts), "")


def _build_name_field(fields: Raw, option: Option, name: str) -> Raw:
    """Return the field that gives a check a name, or takes it away if `name` is empty."""
    if option == TLS_SERVER_NAME:
        return {_SERVER_NAME: name or None}
    headers = [header for header in _list_headers(fields) if not _is_host_header(header)]
    if name:
        headers.append({"name": "Host", "value": name})
    return {_HEADERS: headers or None}


def _list_headers(fields: Raw) -> list[Raw]:
    headers = fields.get(_HEADERS)
    if not isinstance(headers, list):
        return []
    return [header for header in headers if isinstance(header, dict)]


def _is_host_header(header: Raw) -> bool:
    return as_str(header.get("name")).lower() == "host"
