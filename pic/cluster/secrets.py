"""Gets the Secrets with passwords, PINs and basic logins, and judges them.

A value leaves this module only through `read_credential`, for the provider. No text made here has
a value, a part of one or its length.
"""

import base64
import re
from collections.abc import Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

from pic.cluster import invisible, secret_values
from pic.cluster.connection import StatusError, Transport
from pic.core import wording
from pic.core.errors import ClusterError
from pic.core.json_values import Raw, as_str
from pic.model.access_control.access import CREDENTIALS
from pic.model.access_control.secrets import KEYS, LABEL, Secret, Stamp
from pic.model.names import is_label_name, is_object_name
from pic.snapshot.loose import get_map

# Pangolin's limits for a password and for a user name.
_SHORTEST = 4
_LONGEST = 100
_AT_ONCE = 8
_RETYPE = "Type the value again, for example with printf %s or --from-literal"


class SecretError(ClusterError):
    """A Secret does not serve a credential, or is no longer the one that the plan has seen."""


@dataclass(frozen=True, slots=True)
class Login:
    """The value of a credential.

    Attributes:
        user: Empty but for a basic login.
    """

    user: str = field(repr=False)
    value: str = field(repr=False)


def read(transport: Transport, namespace: str, name: str) -> Secret:
    """Get a Secret and judge it. Any failure becomes its `problem`."""
    return _fetch_secret(transport, namespace, name)[0]


def read_all(
    transport: Transport, named: Iterable[tuple[str, str]]
) -> dict[tuple[str, str], Secret]:
    """Get and judge the Secret of each namespace and name, several at a time."""
    keys = sorted(set(named))
    with ThreadPoolExecutor(_AT_ONCE) as pool:
        return dict(zip(keys, pool.map(lambda key: read(transport, *key), keys), strict=True))


def read_credential(transport: Transport, stamp: Stamp, credential: str) -> Login:
    """Return the value of a credential from exactly the version of a Secret that the plan has seen.

    Args:
        transport: Leads to the cluster.
        stamp: The version.
        credential: One of `CREDENTIALS`.

    Raises:
        SecretError: The Secret cannot be read, has changed, or does not serve the credential.
    """
    secret, data = _fetch_secret(transport, stamp.namespace, stamp.name)
    if secret.problem:
        raise SecretError(f"{secret.problem}. {secret.advice}")
    if (secret.uid, secret.version) != (stamp.uid, stamp.version):
        raise SecretError(
            f"the Secret {stamp.secret} changed after this run made its plan. Run pic again"
        )
    if flaw := secret.flaws.get(credential):
        raise SecretError(flaw)
    *user, value = (_decode_text(data[key]) or "" for key in KEYS[credential])
    return Login("".join(user), value)


def _fetch_secret(transport: Transport, namespace: str, name: str) -> tuple[Secret, Raw]:
    """Return the judged Secret and its data.

    No error is handed on: its cause may hold the response.
    """
    what = f"the Secret {namespace}/{name}"
    body = None
    try:
        # Any other name could lead to another path.
        if is_label_name(namespace) and is_object_name(name):
            body = transport.get(f"/api/v1/namespaces/{namespace}/secrets/{name}")
    except StatusError as error:
        if error.status == 403:
            advice = f"Ask the platform team to grant pic the verb get on secrets in {namespace}"
            return Secret(problem=f"pic may not read {what}", advice=advice, is_forbidden=True), {}
        if error.status != 404:
            return _make_unread_secret(what, f"status {error.status}"), {}
    except ClusterError:
        return _make_unread_secret(what, "no usable answer"), {}
    metadata = get_map(body, "metadata")
    if get_map(metadata, "labels").get(LABEL) != "true":
        # One text for both, or the right to write an Ingress would tell which Secrets exist.
        problem = f'{what} does not exist, or lacks the label {LABEL}: "true"'
        advice = (
            f"Create it if it is missing, and label it: kubectl label secret {name} --namespace"
            f" {namespace} {LABEL}=true. If a controller writes the Secret,"
            f" see {wording.format_command('help')} access-reference"
        )
        return Secret(problem=problem, advice=advice), {}
    data = get_map(body, "data")
    flaws = {
        credential: f"{what} has no usable {CREDENTIALS[credential]}: {found}"
        for credential in CREDENTIALS
        if (found := "; ".join(_find_flaws(data, KEYS[credential])))
    }
    uid = as_str(metadata.get("uid"))
    version = as_str(metadata.get("resourceVersion"))
    warnings = {
        credential: (
            f"{what} has {found}. Visitors who type only what they see cannot log in. {_RETYPE}"
        )
        for credential in CREDENTIALS
        if credential not in flaws
        and (found := ", and ".join(_describe_invisible_characters(data, KEYS[credential])))
    }
    return Secret(uid, version, flaws=flaws, warnings=warnings), data


def _make_unread_secret(what: str, response: str) -> Secret:
    problem = f"{what} could not be read, because the API server gave {response}"
    return Secret(problem=problem, advice="The next run tries again", is_unread=True)


def _find_flaws(data: Raw, keys: Sequence[str]) -> Iterator[str]:
    values = (_decode_text(encoded) or "" for encoded in data.values())
    if "password" in keys and "password" not in data and any(map(secret_values.is_hash, values)):
        # Told only to add the keys, its owner would copy the hash there.
        yield (
            "it has a hash, as htpasswd writes it, but Pangolin needs the password itself, so add"
            f" {' and '.join(f'the key {key}' for key in keys)} in clear text"
        )
        return
    for key in keys:
        if key not in data:
            yield f"add the key {key}"
        elif flaw := _describe_value_flaw(key, data[key]):
            yield f"its key {key} {flaw}"


def _describe_invisible_characters(data: Raw, keys: Sequence[str]) -> Iterator[str]:
    for key in keys:
        if kinds := invisible.list_character_kinds(_decode_text(data[key]) or ""):
            yield f"an invisible character ({', '.join(kinds)}) in its key {key}"


def _describe_value_flaw(key: str, encoded: object) -> str:
    if invisible.is_wide(_decode_base64(encoded) or b""):
        return (
            "looks like UTF-16 or UTF-32, with invisible null bytes or a byte order mark, so write"
            " it again as UTF-8 without that mark"
        )
    value = _decode_text(encoded)
    if value is None:
        return "is not UTF-8 text, so write it again as text"
    flaw = secret_values.describe_flaw(value) or _describe_text_flaw(key, value)
    # A newline at the end has a message of its own.
    if flaw and (kinds := invisible.list_character_kinds(value.rstrip("\r\n"))):
        return f"{flaw}. The value has an invisible character ({', '.join(kinds)})"
    return flaw


def _describe_text_flaw(key: str, value: str) -> str:
    if value.endswith(("\n", "\r")):
        return (
            "ends with a newline, which no visitor can type, so write it again with printf %s or"
            " --from-literal"
        )
    if key == "pincode":
        return "" if re.fullmatch("[0-9]{6}", value) else "must be six digits from 0 to 9"
    if re.search(r"[\x00-\x1f\x7f]", value):
        return "has a control character, which no visitor can type, so remove that"
    if key == "username" and ":" in value:
        return (
            "has a colon, which ends the user name in basic authentication, so choose another name"
        )
    # Pangolin counts as JavaScript does, in units of UTF-16.
    fits = _SHORTEST <= len(value.encode("utf-16-le")) // 2 <= _LONGEST
    return "" if fits else f"must have {_SHORTEST} to {_LONGEST} characters"


def _decode_text(value: object) -> str | None:
    content = _decode_base64(value)
    try:
        return None if content is None else content.decode()
    except UnicodeDecodeError:
        return None


def _decode_base64(value: object) -> bytes | None:
    try:
        return base64.b64decode(as_str(value), validate=True)
    except ValueError:
        return None
