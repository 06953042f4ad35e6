"""Turns the refusals of Pi-hole v6 into errors that name a remedy. No I/O."""

import re

from pic.core import wording
from pic.core.errors import FailureClass, PiholeError
from pic.core.json_values import as_str
from pic.snapshot.loose import get_map
from pic.targets.pihole.client.http import PiholeResponse
from pic.targets.pihole.client.protocol import make_invalid_error

# Seconds to wait after a 429, because Pi-hole sends no Retry-After header.
RETRY_AFTER = 60
# Pi-hole names a malformed line only by its position in the list, as in `dns.hosts[6]: …`.
_LINE_NUMBER = re.compile(r"dns\.hosts\[([0-9]+)\]")

_HOW_TO_CREATE_ONE = (
    "To create one, open the web interface of Pi-hole, go to Settings, Web interface / API, switch"
    " to expert mode, and choose Configure app password"
)
READ_ONLY = (
    "Pi-hole is read-only: misc.readOnly is set in its pihole.toml, so it loses every change at its"
    " next start. Remove misc.readOnly and restart Pi-hole"
)
READ_ONLY_BY_VARIABLE = (
    "Pi-hole is read-only: the variable FTLCONF_misc_readOnly of its container says so, so Pi-hole"
    " loses every change at its next start. Remove the variable and restart the container"
)
ENVIRONMENT = (
    "the variable FTLCONF_dns_hosts of Pi-hole's container sets its local DNS records, so the API"
    " cannot change them. Remove the variable and restart the container"
)
SEATS = (
    "all sessions of Pi-hole's API are in use. A session ends 30 minutes after its last request."
    " Log out of some in Settings, Web interface / API, or raise webserver.api.max_sessions"
)
RATE = "Pi-hole refuses the login because too many logins came within a second"


def describe_wrong_password() -> str:
    """Return the message for a password that Pi-hole rejects."""
    return (
        f"Pi-hole does not accept the password. Set {wording.name_pihole_password()} to its web"
        f" password or to an app password. {_HOW_TO_CREATE_ONE}"
    )


def describe_second_factor() -> str:
    """Return the message for a login that needs a second factor."""
    return (
        "Pi-hole asks for a second factor, which a program cannot give. Set"
        f" {wording.name_pihole_password()} to an app password, which needs no second factor."
        f" {_HOW_TO_CREATE_ONE}"
    )


def describe_read_only_app_password() -> str:
    """Return the message for an app password that may not write."""
    return (
        "Pi-hole allows app passwords to read only. Switch on webserver.api.app_sudo in Settings,"
        " All settings (or in FTLCONF_webserver_api_app_sudo, if its container has that variable),"
        f" or set {wording.name_pihole_password()} to the web password"
    )


def describe_app_sudo_variable() -> str:
    """Return the message for an app password that a variable of the container makes read-only."""
    return (
        "Pi-hole allows app passwords to read only, since the variable"
        " FTLCONF_webserver_api_app_sudo of its container says so. Set the variable to true and"
        f" restart the container, or set {wording.name_pihole_password()} to the web password"
    )


def describe_read_only_cli_password() -> str:
    """Return the message for the password of Pi-hole's own command line."""
    return (
        f"Pi-hole never allows its CLI password to write. Set {wording.name_pihole_password()} to"
        " the web password or to an app password"
    )


def make_refusal_error(response: PiholeResponse, action: str) -> PiholeError:
    """Return the error that an unsuccessful response stands for.

    Args:
        response: A response with a status of 400 or higher.
        action: The action that pic tried, as in `reading its records`.
    """
    problem = f"{action} failed: Pi-hole answered {_quote_response(response)}"
    match response.status:
        case 400:
            problem = (
                ENVIRONMENT if "environment variable" in get_error_message(response) else problem
            )
            return make_invalid_error(problem)
        case 401:
            # The session has already logged in again, so this is not an expired session id.
            return PiholeError(describe_wrong_password(), kind=FailureClass.AUTH)
        case 403:
            return PiholeError(_describe_forbidden_action(response, action), kind=FailureClass.AUTH)
        case 429:
            # No session is free, or there were too many logins.
            problem = SEATS if get_error_key(response) == "api_seats_exceeded" else RATE
            return PiholeError(problem, kind=FailureClass.RATE_LIMITED, retry_after=RETRY_AFTER)
        case _:
            return PiholeError(problem)


def get_error_key(response: PiholeResponse) -> str:
    """Return the key of Pi-hole's error; empty if the response has none."""
    return _get_error_field(response, "key")


def get_error_message(response: PiholeResponse) -> str:
    """Return the message of Pi-hole's error; empty if the response has none."""
    return _get_error_field(response, "message")


def parse_rejected_line_index(response: PiholeResponse) -> int | None:
    """Return the index of the line that Pi-hole complains about; None if it names no line."""
    match = _LINE_NUMBER.search(_get_error_field(response, "hint"))
    return int(match[1]) if match else None


def describe_rejected_line(response: PiholeResponse) -> str:
    """Return Pi-hole's own reason for rejecting a line."""
    hint = _get_error_field(response, "hint")
    # Versions before 6.0.3 take the comment of a line for a host name.
    advice = "; Pi-hole before v6.0.3 accepts no comments: update it" if '("#' in hint else ""
    return _LINE_NUMBER.sub("", hint).removeprefix(": ") + advice


def _describe_forbidden_action(response: PiholeResponse, action: str) -> str:
    # A 403 has three causes, and only the English text of the response tells them apart.
    hint = _get_error_field(response, "hint")
    if "app_sudo" in hint:
        return describe_read_only_app_password()
    if "CLI session" in hint:
        return describe_read_only_cli_password()
    if "read-only mode" in get_error_message(response):
        return READ_ONLY
    return f"{action} is forbidden: Pi-hole answered {_quote_response(response)}"


def _get_error_field(response: PiholeResponse, field: str) -> str:
    # A wrong password gets a 401 without this object.
    return as_str(get_map(response.data, "error").get(field))


def _quote_response(response: PiholeResponse) -> str:
    parts = (get_error_message(response), _get_error_field(response, "hint"), response.text)
    return " ".join([str(response.status), *(f"({detail})" for detail in parts if detail)])
