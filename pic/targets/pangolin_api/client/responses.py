"""Turns a response of Pangolin into its data, or into an error that names the remedy."""

import re
from dataclasses import replace
from urllib.parse import unquote

from pic.core import wording
from pic.core.errors import FailureClass, PangolinError
from pic.core.json_values import MalformedError, Raw, as_map, as_str
from pic.core.remedies import NewKey
from pic.targets.pangolin_api.client.connection import DOWN, ApiResponse
from pic.targets.pangolin_api.client.errors import (
    ConflictError,
    GoneError,
    NoRouteError,
    NotOfferedError,
    RejectedError,
)

_LONGEST_QUOTE = 200  # characters of a message of Pangolin
_LACKS_ACTION = "permission"  # a word of the message
_LACKS_ROOT = "root access"
_NO_SESSION = "Unauthorized"
_NO_TOKEN = {"error": "CSRF token missing or invalid"}
_ORG_IN_PATH = re.compile(r" /org/([^/?]+)")
_PLAIN_SECRET = re.compile(r"[A-Za-z0-9]{32,}")
_PIECE = 4  # characters; fewer give nothing away, and occur in ordinary words
_LONGEST_WORD = 40  # characters; a longer word may be the secret in base64, in hex or as a hash
_HIDDEN = "[hidden]"

# The actions whose label in the dashboard does not follow from their name.
_LABELS = {
    "listOrgDomains": "List Organization Domains",
    "listIdps": "List IDP",
    "attachLabelToItem": "Attach Label",
    "listResourceRoles": "List Allowed Resource Roles",
    "setResourceRoles": "Set Allowed Resource Roles",
    "getResourceWhitelist": "Get Resource Email Whitelist",
    "setResourceWhitelist": "Set Resource Email Whitelist",
    "setResourceHeaderAuth": "Set Header Authentication",
}
# Pangolin 1.19 checks this action, but its dashboard has no box for it.
_OFFERED_FROM = {"getResourcePolicy": "1.20"}
_REMEDIES = {
    FailureClass.RATE_LIMITED: ". Wait before the next run",
    FailureClass.TEMPORARY: ". See the log of Pangolin, and run pic again",
}


def require_data(response: ApiResponse, request: str, action: str) -> Raw:
    """Return the data of a successful response.

    Args:
        response: The response of the server.
        request: The method and the path, for messages.
        action: The permission of the API key that the endpoint needs, such as `createResource`.

    Raises:
        PangolinError: The request failed, or the response is not from Pangolin.
    """
    if response.status >= 400:
        raise _make_status_error(response, request, action)
    if response.body is None:
        raise PangolinError(
            f"the answer of {response.server} to {request} is not JSON: {response.text!r}. Set"
            f" {wording.name_setting('pangolinUrl')} to the URL of the Integration API, not of the"
            " dashboard",
            kind=FailureClass.INVALID,
        )
    try:
        return as_map(response.body.get("data"), "data")
    except MalformedError as error:
        raise make_malformed_error(request, str(error)) from error


def without_message(response: ApiResponse) -> ApiResponse:
    """Return the response to a request with a secret, without Pangolin's message.

    The message may quote the secret, so a fixed text replaces it.
    """
    if response.body is None:
        return replace(response, text="")
    if lacks_action(response):
        message = _LACKS_ACTION  # so `require_data` still recognises a missing permission
    else:
        message = "pic does not show the answer, because it may contain a secret"
    return replace(response, body={"message": message, "data": {}})


def mask_secret(response: ApiResponse, secret: str) -> ApiResponse:
    """Return the response to a request with a random secret, hiding the words that may echo it.

    Quotes and escapes leave letters and digits as they are, so an echo of such a secret has pieces
    of it, even if it is cut short. Any other secret could come back in too many forms, so then
    the whole message is hidden.
    """
    if lacks_action(response) or not _PLAIN_SECRET.fullmatch(secret):
        return without_message(response)
    pieces = {secret[at : at + _PIECE].lower() for at in range(len(secret) - _PIECE + 1)}

    def mask_word(word: str) -> str:
        if len(word) > _LONGEST_WORD or any(piece in word.lower() for piece in pieces):
            return _HIDDEN
        return word

    message = " ".join(map(mask_word, _split_message(response)[:_LONGEST_QUOTE]))
    if response.body is None:
        return replace(response, text=message)
    return replace(response, body={"message": message, "data": {}})


def refuses_route(response: ApiResponse) -> bool:
    """Say whether the same request would fail for every other resource too."""
    return lacks_action(response) or _lacks_route(response)


def needs_root(response: ApiResponse) -> bool:
    """Say whether a request was refused because its key is that of one organisation."""
    return _is_forbidden_by_pangolin(response) and _LACKS_ROOT in quote_message(response)


def lacks_action(response: ApiResponse) -> bool:
    """Say whether a request was refused only because the key lacks its permission."""
    return _is_forbidden_by_pangolin(response) and _LACKS_ACTION in quote_message(response)


def _is_forbidden_by_pangolin(response: ApiResponse) -> bool:
    """Say whether a 403 is Pangolin's own, which is always JSON."""
    return response.status == 403 and response.body is not None


def _lacks_route(response: ApiResponse) -> bool:
    """Say whether the endpoint does not exist. For a missing object, Pangolin's 404 is JSON.

    At the dashboard's address, what the API does not know goes on to the dashboard. That asks for a
    browser's session or token, whatever the key is. The API's own 401 always names the key.
    """
    if response.status == 401:
        return quote_message(response) == _NO_SESSION
    if response.status == 403:
        return response.body == _NO_TOKEN
    return response.status == 404 and response.body is None


def make_malformed_error(request: str, problem: str) -> PangolinError:
    """Return the error for a response with a form that pic does not know."""
    return RejectedError(
        f"the answer to {request} has a form that pic does not know: {problem}. Check the version"
        " of Pangolin",
        kind=FailureClass.INVALID,
    )


def _make_status_error(response: ApiResponse, request: str, action: str) -> PangolinError:
    """Return the error for a failed response. Callers tell the causes apart by its class."""
    if _lacks_route(response):
        return NoRouteError(
            f"{response.server} does not know {request} ({response.status})."
            f" Check that {wording.name_setting('pangolinUrl')} is the URL of the Integration API"
            " and not that of the dashboard, and check the version of Pangolin",
            kind=FailureClass.INVALID,
        )
    message = quote_message(response)
    if response.status == 401:
        return PangolinError(
            f"Pangolin does not accept the key in {wording.name_api_key()} ({message})."
            f" {wording.format_sentence(NewKey())}",
            kind=FailureClass.AUTH,
            remedy=NewKey(),
        )
    if response.status == 402:
        # Only Pangolin Cloud answers so, to every request that creates or changes something.
        return PangolinError(
            "the organisation is over a limit of its plan, so Pangolin refuses every change, even a"
            f" login or a block (402: {message}). Upgrade the plan, or delete what is too much",
            kind=FailureClass.INVALID,
        )
    if response.status == 403:
        return _make_forbidden_error(response, request, action)
    kind = _classify_status(response.status)
    remedy = _REMEDIES.get(kind, "")
    if response.status in DOWN:
        remedy = (
            f". Check that Pangolin runs behind {response.server}, and check"
            f" {wording.name_setting('pangolinUrl')}"
        )
    problem = f"Pangolin answers {request} with {response.status}: {message}{remedy}"
    if response.status in (400, 500):
        rejected = RejectedError(problem, kind=kind, retry_after=response.retry_after)
        rejected.quote = message
        return rejected
    error_class = {404: GoneError, 409: ConflictError}.get(response.status, PangolinError)
    return error_class(problem, kind=kind, retry_after=response.retry_after)


def _classify_status(status: int) -> FailureClass:
    if status == 429:
        return FailureClass.RATE_LIMITED
    return FailureClass.TEMPORARY if status >= 500 else FailureClass.INVALID


def format_action_label(action: str) -> str:
    """Return the dashboard's label for an action, which is a permission of an API key."""
    return _LABELS.get(action) or re.sub(r"(?<=[a-z])(?=[A-Z])", " ", action).title()


def make_permission_error(action: str) -> PangolinError:
    """Return the error for a key without an action."""
    remedy = (
        f"the key in {wording.name_api_key()} lacks the permission {action}."
        f' Tick "{format_action_label(action)}" for the key {wording.KEY_PAGE}'
    )
    if action in _OFFERED_FROM:
        remedy += f". The dashboard offers it from Pangolin {_OFFERED_FROM[action]} on"
    return RejectedError(remedy, kind=FailureClass.AUTH)


def _make_forbidden_error(response: ApiResponse, request: str, action: str) -> PangolinError:
    """Return the error for a 403, such as a ban, a missing permission or a wrong organisation."""
    if not _is_forbidden_by_pangolin(response):
        return RejectedError(
            f"a proxy or firewall in front of Pangolin refuses {request} (403, not JSON). Allow"
            f" this machine's address to reach {response.server}. If CrowdSec runs there, it may"
            " have banned the address",
            kind=FailureClass.INVALID,
        )
    message = quote_message(response)
    if _LACKS_ACTION in message:
        return make_permission_error(action)
    if "organization" in message or _LACKS_ROOT in message:
        named = _ORG_IN_PATH.search(request)
        org = f"the organisation {unquote(named[1])}" if named else "this organisation"
        remedy = (
            f"the key in {wording.name_api_key()} has no access to {org} ({message})."
            f" Set {wording.name_setting('pangolinOrg')} to the organisation of"
            " the key, or use another key"
        )
        return PangolinError(remedy, kind=FailureClass.AUTH)
    refused = NotOfferedError(f"Pangolin refuses {action}: {message}", kind=FailureClass.INVALID)
    refused.quote = message
    return refused


def quote_message(response: ApiResponse) -> str:
    """Return the beginning of Pangolin's message, on one line."""
    return " ".join(_split_message(response))[:_LONGEST_QUOTE] or "no message"


def _split_message(response: ApiResponse) -> list[str]:
    message = as_str(response.body.get("message")) if response.body else response.text
    return message.split()
