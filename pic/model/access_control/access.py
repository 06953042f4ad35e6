"""Defines access as code: who may pass at a host, and how its requests go on. No I/O.

Annotations set these parts beyond the login and the block: the fields of `Access`, and the options
of `pic.model.pass_through`. pic does not manage a part that is None, which stays as it is in
Pangolin. An empty part clears the value that pic has set there before.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field, fields, replace
from ipaddress import ip_network
from typing import Any, Protocol

from pic.core.json_values import Raw, as_list, as_map, as_str
from pic.model import formats
from pic.model.access_control import rule_paths
from pic.model.access_control.rule_kinds import RULE_KINDS, RuleKind, Trait
from pic.model.access_control.rule_values import COUNTRIES, is_every_path
from pic.model.backends import RewriteType
from pic.model.pass_through import NO_VALUES, OPTIONS, Option, OptionValues

ALLOW = "allow"
DENY = "deny"
PASS = "pass"  # noqa: S105 - an action of a rule
# How far a visitor gets whom a rule concerns, the least first.
OPENNESS = (DENY, PASS, ALLOW)
# The login methods with a value from a Secret: their parts of `Access`, and their labels.
CREDENTIALS = {"password": "password", "pincode": "PIN", "basic_auth": "basic login"}


@dataclass(frozen=True, slots=True)
class AccessRule:
    """A rule that comes before the login; of several, the first that concerns a visitor counts.

    A rule takes any spelling, and keeps `match` and `value` in their normal form. So it is equal to
    the same rule from an annotation, from Pangolin, from the register or from the state.

    Attributes:
        action: `allow` opens, `deny` refuses, `pass` asks for the login.
        match: The name of its kind, such as `cidr`. A newer Pangolin may have one that pic lacks.
        spelling: The match and the value as they were given.
        is_added: Whether pic has added it to an annotation's list (`meant_rules`). No rule from
            Pangolin or the register says so.
    """

    action: str
    match: str
    value: str
    spelling: tuple[str, ...] = field(default=(), compare=False, repr=False)
    is_added: bool = field(default=False, compare=False, repr=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "spelling", self.spelling or (self.match, self.value))
        object.__setattr__(self, "match", self.match.replace("_", "-"))
        if kind := self.kind:
            object.__setattr__(self, "value", kind.normal(self.value))

    def __str__(self) -> str:
        return f"{self.action} {self.match} {self.value}"

    @property
    def kind(self) -> RuleKind | None:
        """The kind of the rule; None if pic does not know it. Such a rule protects nothing."""
        return RULE_KINDS.get(self.match)

    @property
    def written(self) -> str:
        """The rule as it was given, which is how digests and the register have it."""
        return " ".join((self.action, *self.spelling))

    @property
    def for_annotation(self) -> str:
        """The rule as an item of the annotation `rules`, from which pic reads this same rule."""
        # A final slash means nothing to Pangolin, and keeps a comma within the path.
        if self.match == "path" and self.value.endswith(","):
            return f"{self}/"
        return str(self)

    @property
    def behind_login(self) -> AccessRule:
        """The same rule, except that the visitors whom it allows have to log in."""
        return replace(self, action=PASS) if self.action == ALLOW else self

    @property
    def is_total(self) -> bool:
        """Whether it fits every request. A range is of one IP version, and `ALL` skips some."""
        return self.match == "path" and is_every_path(self.value)

    @property
    def depends_on_version(self) -> bool:
        """Whether Pangolin's versions disagree on the requests that it fits."""
        return self.match == "path" and rule_paths.depends_on_version(self.value)

    @property
    def is_ambiguous(self) -> bool:
        """Whether they disagree so much that it may fit every request, or none."""
        return self.match == "path" and rule_paths.is_ambiguous(self.value)

    @property
    def concerns_everyone(self) -> bool:
        """Whether it fits about every visitor from the internet, or pic cannot rule that out."""
        return self.kind is None or self.kind.fits_everyone(self.value)

    @property
    def names_visitors(self) -> bool:
        """Whether the rule fits only some visitors, by something that a stranger cannot choose.

        Only an address does. Anyone can ask for a path, and a country is full of strangers.
        """
        if self.kind is None or self.kind.looks_at is not Trait.ADDRESS:
            return False
        return not self.concerns_everyone

    @property
    def names_origin(self) -> bool:
        """Whether the rule fits the visitors from one country, region or provider's network."""
        if self.kind is None or self.kind.looks_at is not Trait.ORIGIN:
            return False
        return not self.concerns_everyone

    @property
    def is_possible(self) -> bool:
        """Whether the rule can match any visitor in the versions of Pangolin that pic knows.

        These cannot: a path with `?`, `//` or a broken percent escape, an unknown country, and an
        address with an IPv6 zone such as `%eth0`. Release 0.1.0 accepted such rules, so the
        register may still have them.
        """
        if self.match == "path":
            return not re.search(r"\?|//|%(?![0-9A-Fa-f]{2})", self.written)
        if self.match == "country":
            return self.value in COUNTRIES
        return not (self.match in ("ip", "cidr") and "%" in self.value)

    def covers(self, other: AccessRule) -> bool:
        """Say whether this rule surely fits every request that `other` fits. Actions are ignored.

        `path /share/*` covers `path /share/docs`, and `cidr 10.0.0.0/8` covers `ip 10.1.2.3`.
        """
        if self.is_total or (self.match, self.value) == (other.match, other.value):
            return True
        if self.is_ambiguous or other.is_ambiguous:
            return False
        if self.match == other.match == "path":
            folder = self.value.removesuffix("*")
            # `/share/*` also fits `/share` itself.
            is_below = f"{other.value}/".startswith(folder)
            return self.value.endswith("/*") and is_below
        if self.match != "cidr" or other.match not in ("cidr", "ip"):
            return False
        try:
            outer = ip_network(self.value, strict=False)
            inner = ip_network(other.value, strict=False)
        except ValueError:
            return False
        return inner[0] in outer and inner[-1] in outer


def parse_rule(line: str) -> AccessRule:
    """Parse a line such as `deny path /admin/*`, as `str` of a rule writes it."""
    action, _, rest = line.partition(" ")
    match, _, value = rest.partition(" ")
    return AccessRule(action, match, value)


@dataclass(frozen=True, slots=True)
class Rewrite:
    """How the path of a request changes on its way.

    Attributes:
        kind: None if an HTTPRoute names a type that pic does not know, and so does not support.
    """

    path: str
    kind: RewriteType | None


class Asked(Protocol):
    """The parts that a caller wants read, of the lists that Pangolin keeps beside a resource.

    A part that is None is not asked for.
    """

    @property
    def rules(self) -> object:
        """The rules."""

    @property
    def roles(self) -> object:
        """The roles."""

    @property
    def users(self) -> object:
        """The users."""

    @property
    def emails(self) -> object:
        """The whitelist."""


@dataclass(frozen=True, slots=True)
class Access:
    """The settings of a host beyond its login, its block and its backends.

    Attributes:
        roles: Names of roles that pass the login, sorted.
        users: The same for users, by email or name.
        emails: The whitelist: who passes with a code sent by email, sorted.
        rules: In the order in which they count.
        pass_through: The options of `pic.model.pass_through`. Each of them is a part of its own.
        checked: Whether pic has switched health checks on.
        headers: The headers that the proxy sets in each request, as sorted lines `Name: value`.
            Without a value, it removes the header.
        response_headers: The same for each response.
        password: The `Stamp` of the Secret that has it, as text, like `pincode` and `basic_auth`.
        private: Whether only Pangolin's clients reach it, for `roles` and `users`.
    """

    roles: tuple[str, ...] | None = None
    users: tuple[str, ...] | None = None
    emails: tuple[str, ...] | None = None
    rules: tuple[AccessRule, ...] | None = None
    pass_through: OptionValues = NO_VALUES
    checked: bool | None = None
    headers: tuple[str, ...] | None = None
    response_headers: tuple[str, ...] | None = None
    password: str | None = None
    pincode: str | None = None
    basic_auth: str | None = None
    private: bool | None = None

    @property
    def credentials(self) -> dict[str, str]:
        """The stamp of each credential that is set, by its name in `CREDENTIALS`."""
        if self is NO_ACCESS:
            return {}
        return {name: stamp for name in CREDENTIALS if (stamp := getattr(self, name))}

    @property
    def protects(self) -> bool:
        """Whether it names a part that says who may pass."""
        return self is not NO_ACCESS and any(
            getattr(self, part) is not None for part in _PROTECTING
        )

    @property
    def in_force(self) -> Access:
        """The parts that are in force: a copy without the empty ones."""
        if self is NO_ACCESS:
            return self
        return _with_parts(
            self, {part: None for part, value in _collect_parts(self).items() if not value}
        )

    def with_both_member_lists(self) -> Access:
        """Return a copy that sets both roles and users, if it sets either. They are one list."""
        if (self.roles is None) == (self.users is None):
            return self
        return replace(self, roles=self.roles or (), users=self.users or ())

    def with_cleared_parts(self, before: Access) -> Access:
        """Return a copy with an empty value for each part that only `before` sets.

        If `before` has roles and this access does not mention any, the copy has `roles=()`. So pic
        removes the roles in Pangolin when their annotation is removed.
        """
        if before is NO_ACCESS:
            return self
        own_parts = _collect_parts(self)
        emptied = {
            part: type(value)()  # (), "", False or 0
            for part, value in _collect_parts(before).items()
            if value and part not in own_parts
        }
        return _with_parts(self, emptied)

    def with_defaults(self, before: Access) -> Access:
        """Return a copy whose unset parts are filled from `before`."""
        return _with_parts(before, _collect_parts(self))

    def without_parts_of(self, other: Access) -> Access:
        """Return a copy in which each part that `other` sets is unset."""
        return _with_parts(self, dict.fromkeys(_collect_parts(other)))


NO_ACCESS = Access()
_FIELDS = tuple(definition.name for definition in fields(Access))
_PROTECTING = ("roles", "users", "emails", "rules", *CREDENTIALS, "private")
# The keys of the fields in JSON, which the register and reports contain.
NAMES = {
    "roles": "roles",
    "users": "users",
    "emails": "emails",
    "rules": "rules",
    "checked": "healthChecks",
    "headers": "headers",
    "response_headers": "responseHeaders",
    "password": "passwordSecret",
    "pincode": "pincodeSecret",
    "basic_auth": "basicAuthSecret",
    "private": "private",
}


def _with_parts(access: Access, parts: Mapping[str | Option, Any]) -> Access:
    """Return a copy with some parts replaced: fields by their names, and options."""
    # Equal rules may differ in their spelling, so only the very same value is no change.
    fields = ((part, value) for part, value in parts.items() if isinstance(part, str))
    changes = {part: value for part, value in fields if getattr(access, part) is not value}
    options = {part: value for part, value in parts.items() if isinstance(part, Option)}
    if options:
        changes["pass_through"] = access.pass_through.with_values(options)
    return replace(access, **changes) if changes else access


def _collect_parts(access: Access) -> dict[str | Option, Any]:
    """Return the parts that are set, in the order of the fields."""
    # Most hosts set nothing, and share one value.
    if access is NO_ACCESS:
        return {}
    parts: dict[str | Option, Any] = {}
    for name in _FIELDS:
        value = getattr(access, name)
        if name == "pass_through":
            parts.update(value)
        elif value is not None:
            parts[name] = value
    return parts


def as_json(access: Access) -> dict[str, object]:
    """Return an access as JSON, without the parts that are unset."""
    result: dict[str, object] = {}
    for part, value in _collect_parts(access).items():
        key = NAMES[part] if isinstance(part, str) else part.key
        result[key] = _serialise_part(value)
    return result


def _serialise_part(value: object) -> object:
    """Return the value of a part as JSON. A tuple, such as the rules, becomes a list of texts."""
    return list(map(str, value)) if isinstance(value, tuple) else value


def as_stored(access: Access) -> dict[str, object]:
    """Return an access as the register has it, where each rule keeps its spelling."""
    stored = as_json(access)
    if access.rules:
        stored["rules"] = [rule.written for rule in access.rules]
    return stored


def from_json(value: Mapping[str, object]) -> Access:
    """Return the access that `as_json` or `as_stored` wrote. An absent key is an unset part.

    Raises:
        MalformedError: A value that should be a list is not one.
    """
    if not value:
        return NO_ACCESS
    rules = _parse_texts(value, "rules")
    return Access(
        roles=_parse_texts(value, "roles"),
        users=_parse_texts(value, "users"),
        emails=_parse_texts(value, "emails"),
        rules=None if rules is None else tuple(map(parse_rule, rules)),
        pass_through=OptionValues(
            {
                option: option.type.from_json(value[option.key])
                for option in OPTIONS
                if option.key in value
            }
        ),
        checked=_parse_flag(value, "healthChecks"),
        headers=_parse_texts(value, "headers"),
        response_headers=_parse_texts(value, "responseHeaders"),
        password=_parse_text(value, "passwordSecret"),
        pincode=_parse_text(value, "pincodeSecret"),
        basic_auth=_parse_text(value, "basicAuthSecret"),
        private=_parse_flag(value, "private"),
    )


def _parse_texts(value: Raw, name: str) -> tuple[str, ...] | None:
    """Return the list of texts under a key; None if the key is absent."""
    return tuple(map(as_str, as_list(value[name], name))) if name in value else None


def _parse_text(value: Raw, name: str) -> str | None:
    return as_str(value[name]) if name in value else None


def _parse_flag(value: Raw, name: str) -> bool | None:
    return value[name] is True if name in value else None


# Plans, reviews, the register and the state all show headers as lines such as `X-Stage: blue`. So
# `format_header_lines` hides each value that may be a credential.

# Names often join words without a hyphen, as in X-Apikey and X-Sessionid, so the pattern also finds
# its terms inside a longer word. The lookarounds exempt ordinary words that contain one by chance:
# - key: monkey, donkey, turkey, hockey, jockey, hotkey and whiskey;
# - pass: bypass (as in X-Bypass-Cache), compass, surpass and overpass;
# - the last line: words such as tokenizer, secretary and sessional.
# The `$` exempts words that only begin with key, pass or auth: Keycloak, Passenger and Author.
_SECRET_WORD = re.compile(
    r"""(?<!mon)(?<!don)(?<!tur)(?<!hoc)(?<!joc)(?<!hot)(?<!whis)keys?(?:id|hash|value)?$
    | (?<!by)(?<!com)(?<!sur)(?<!over)pass(?:word|wd|phrase|code)?s?(?:hash)?$
    | auth(?:n|z|ori[sz]ation|enticat(?:e|ion)|code|data|hash|header|id|info|user|value)?$
    | (?:cookie|token|secret|credential|session|jwt|signature)(?!i[sz]|ar|al$)""",
    re.VERBOSE,
)
# Standard headers that have such a word, and whose values are for every client to read.
_PUBLIC_HEADER = re.compile(
    r"access-control-.+|(www|proxy)-authenticate|public-key-pins(-report-only)?|accept-signature"
    r"|surrogate-key|(x-)?cache-key"
)


def is_secret_header(name: str) -> bool:
    """Say whether a word in the name of a header suggests that its value is a credential."""
    if _PUBLIC_HEADER.fullmatch(name.lower()):
        return False
    # Case means nothing in a name, but its author may have used it to separate words.
    split_at_capitals = re.sub("(?<=[a-z])(?=[A-Z])", "-", name)
    words = re.findall("[a-z]+", f"{name} {split_at_capitals}".lower())
    return any(map(_SECRET_WORD.search, words))


def format_header_lines(rows: object) -> tuple[str, ...]:
    """Return a JSON list of `{name, value}` as sorted lines such as `X-Stage: blue`.

    A value that may be a credential becomes `(hidden)`. If `rows` is no list, there are no lines.

    Raises:
        MalformedError: An item is no map.
    """
    if not isinstance(rows, list):
        return ()
    lines = []
    for row in rows:
        header = as_map(row, "a header")
        name = as_str(header.get("name"))
        value = as_str(header.get("value"))
        if value and is_secret_header(name):
            value = formats.HIDDEN_VALUE
        lines.append(f"{name}: {value}")
    return tuple(sorted(lines))


@dataclass(frozen=True, slots=True)
class HeaderNames:
    """The headers that a host sets, without their values, which may be secrets.

    Attributes:
        host: Whether it sets the Host header, which Pangolin keeps apart from the others.
    """

    request: tuple[str, ...] = ()
    response: tuple[str, ...] = ()
    host: bool = False


NO_HEADERS = HeaderNames()


def list_header_names(lines: Iterable[str]) -> tuple[str, ...]:
    """Return the name of each header in lines such as `X-Stage: blue`."""
    return tuple(line.partition(":")[0] for line in lines)


def build_header_rows(headers: Iterable[str]) -> list[dict[str, str]]:
    """Return lines such as `X-Stage: blue` as a JSON list of `{name, value}`."""
    parts = (line.partition(": ") for line in headers)
    return [{"name": name, "value": value} for name, _, value in parts]
