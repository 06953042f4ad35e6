"""Decides how far a visitor gets at a host: first the block, then the rules, then the login.

`tests/dev/recordings/visitors-*.jsonl` have a real Pangolin's decisions. Client certificates, which
are checked before all else, a visitor's origin and the rule METHOD follow its source alone.
"""

import re
from collections.abc import Iterable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from ipaddress import ip_address, ip_network
from typing import Literal, Self
from urllib.parse import unquote, unquote_to_bytes

from dev.pangolin_api.policies import LOCKS, Policy
from dev.pangolin_api.profiles import NEWEST, V1_22, V1_29, Version

type Access = Literal["open", "login", "blocked"]
type Reach = Literal["open", "login", "denied", "blocked", "nothing"]
# How a visitor is asked to log in: by the login page, by the browser's own dialogue, or not at all.
type Prompt = Literal["page", "basic", "none"]
_PRIVATE = [
    *map(ip_network, ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10")),
    *map(ip_network, ("127.0.0.0/8", "169.254.0.0/16", "::1/128", "fc00::/7", "fe80::/10")),
]


@dataclass(frozen=True)
class Visitor:
    """Who asks: an address, and what Pangolin knows of it.

    Attributes:
        regions: The UN M49 codes of the visitor's continent, and of the part of it.
        user: The id of the user who is signed in, if one is.
        roles: The ids of that user's roles.
        email: An address at which the visitor can read a mailed code.
        password: The password that the visitor tries; `pincode` likewise.
        basic: The basic login that the visitor tries, as `user:password`.
        link: The token of a share link.
        client: The id of the Pangolin client through which the visitor comes; 0 for none. Any id
            serves for a user's device.
        certificate: Whether the visitor has a client certificate that the host trusts.
    """

    ip: str = "203.0.113.7"
    country: str = "NL"
    asn: str = "AS64500"
    user: str = ""
    roles: tuple[int, ...] = ()
    email: str = ""
    password: str = ""
    pincode: str = ""
    basic: str = ""
    link: str = ""
    client: int = 0
    certificate: bool = False
    regions: tuple[str, ...] = ()
    method: str = "GET"


@dataclass(frozen=True)
class Gate:
    """What the proxy knows of a host's access.

    Attributes:
        access: What it asks of a visitor whom no rule concerns.
        rules: Action, match and value of the rules that count, in their order.
        members: The roles and users that pass the login.
        emails: The addresses that pass it.
        secrets: The kind and the value of each lock and share link.
        asks: How it asks for the login of a visitor who has tried no basic login.
        needs_certificate: Whether it denies every visitor without a client certificate.
        version: The version of Pangolin, which decides how a rule matches a path.
    """

    access: Access
    rules: tuple[tuple[str, str, str], ...] = ()
    members: frozenset[int | str] = frozenset()
    emails: frozenset[str] = frozenset()
    secrets: frozenset[tuple[str, str]] = field(default=frozenset(), repr=False)
    asks: Prompt = "page"
    needs_certificate: bool = False
    version: Version = NEWEST

    @classmethod
    def of(cls, policy: Policy, *, is_blocked: bool, links: Iterable[str] = ()) -> Self:
        """Return the gate of the policy that is in force."""
        if is_blocked:
            return cls("blocked")
        flags = policy.flags
        has_login = any(flags[name] for name in ("sso", "emailWhitelistEnabled", *LOCKS))
        rules = [it for it in policy.rules.values() if it["enabled"] and flags["applyRules"]]
        locks = [(name, secret) for name, secret in policy.secrets.items() if flags[name]]
        return cls(
            "login" if has_login else "open",
            tuple((rule["action"], rule["match"], rule["value"]) for rule in rules),
            frozenset([*policy.roles, *policy.users] if flags["sso"] else ()),
            frozenset(policy.emails if flags["emailWhitelistEnabled"] else ()),
            frozenset([*locks, *(("link", token) for token in links)]),
            _asks(policy),
            policy.needs_certificate,
        )

    def reach(self, path: str, visitor: Visitor) -> Reach:
        """Say how far a visitor gets."""
        if self.needs_certificate and not visitor.certificate:
            return "denied"
        for action, match, value in self.rules:
            if (
                _matches_path(action, value, path, self.version)
                if match == "PATH"
                else _concerns(match, value, visitor)
            ):
                if action == "PASS":
                    break
                return "open" if action == "ACCEPT" else "denied"
        addresses = {visitor.email, f"*@{visitor.email.partition('@')[2]}"}
        is_known = self.members & {visitor.user, *visitor.roles} or self.emails & addresses
        tried = (visitor.password, visitor.pincode, visitor.basic, visitor.link)
        has_secret = self.secrets.intersection(zip((*LOCKS, "link"), tried, strict=True))
        return "open" if is_known or has_secret else self.access

    def prompt(self, visitor: Visitor) -> Prompt:
        """Say how a visitor who gets as far as the login is asked for it."""
        return "page" if self.asks == "basic" and visitor.basic else self.asks


def _asks(policy: Policy) -> Prompt:
    flags = policy.flags
    if flags["sso"] or not flags["headerAuthId"]:
        return "page"
    if policy.challenges:
        return "basic"
    has_page = any(flags[name] for name in ("emailWhitelistEnabled", "passwordId", "pincodeId"))
    return "page" if has_page else "none"


def _matches_path(action: str, pattern: str, path: str, version: Version) -> bool:
    # The proxy decodes a request's path, and Pangolin does so again.
    path = unquote(path.partition("?")[0])
    as_sent = _glob(_resolved(path), _resolved(pattern) if version > V1_22 else _segments(pattern))
    if version < V1_29:
        return as_sent
    # A rule that lets visitors in has to match both forms, and any other rule one of them.
    folded = _glob(_resolved(path, folds=True), _resolved(pattern, folds=True))
    return as_sent and folded if action == "ACCEPT" else as_sent or folded


def _concerns(match: str, value: str, visitor: Visitor) -> bool:
    match match:
        case "CIDR":
            return ip_address(visitor.ip) in ip_network(value, strict=False)
        case "IP":
            return visitor.ip == value
        case "METHOD":
            return visitor.method in (it.strip().upper() for it in value.split(","))
        case _:
            return _concerns_origin(match, value, visitor)


def _concerns_origin(match: str, value: str, visitor: Visitor) -> bool:
    match match:
        case "COUNTRY" | "COUNTRY_IS_NOT" | "ASN" if value in {"ALL", "AS0"}:
            is_private = any(ip_address(visitor.ip) in it for it in _PRIVATE)
            return match != "COUNTRY_IS_NOT" and not is_private
        case "COUNTRY" | "COUNTRY_IS_NOT":
            return (value.upper() == visitor.country) == (match == "COUNTRY")
        case "REGION":
            return value in visitor.regions
        case _:
            return match == "ASN" and value.upper() == visitor.asn


def _segments(path: str) -> list[str]:
    return [segment for segment in path.split("/") if segment]


def _decode(segment: str) -> str:
    """Decode a segment as JavaScript does, which fails for the whole of it, or for none."""
    if segment.count("%") == len(re.findall("%[0-9a-fA-F]{2}", segment)):
        with suppress(UnicodeDecodeError):
            return unquote_to_bytes(segment).decode()
    return segment


def _resolved(path: str, *, folds: bool = False) -> list[str]:
    """Return the segments of a path after Pangolin has decoded it, and resolved its dots.

    If it `folds`, each segment is in small letters, and ends before its first `;`.
    """
    parts: list[str] = []
    for decoded in (part for raw in _segments(path) for part in _segments(_decode(raw))):
        segment = decoded.partition(";")[0].lower() if folds else decoded
        if segment == "..":
            del parts[-1:]
        elif segment not in ("", "."):
            parts.append(segment)
    return parts


def _glob(parts: Sequence[str], pattern: Sequence[str]) -> bool:
    if not pattern or not parts:
        return not parts and all(segment == "*" for segment in pattern)
    if pattern[0] == "*":  # any number of segments, so /admin/* is /admin too
        return any(_glob(parts[at:], pattern[1:]) for at in range(len(parts) + 1))
    # A question mark is a wildcard only in a segment that has a star.
    wildcards = {"*": ".*", "?": "."} if "*" in pattern[0] else {}
    first = "".join(wildcards.get(letter) or re.escape(letter) for letter in pattern[0])
    return re.fullmatch(first, parts[0]) is not None and _glob(parts[1:], pattern[1:])
