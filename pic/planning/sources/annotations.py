"""Reads the annotations by which an Ingress controls how pic exposes it.

An unreadable value never makes a host more open. An unreadable sso or block-access protects the
host. `keys` lists the annotations, and says what any other unreadable value stops.
"""

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from difflib import get_close_matches
from enum import StrEnum
from functools import lru_cache, partial

from pic.core import lists
from pic.core.text import describe_unfilled
from pic.model import names
from pic.model.access_control.access import NO_ACCESS, Access, AccessRule, Rewrite
from pic.model.access_control.policy import AccessLevel, AccessPolicy, make_declared_policy
from pic.model.backends import ALLOWED_SCHEMES, SCHEME_ALIASES, HealthCheck, RewriteType
from pic.model.ingress import Ingress
from pic.model.notices import Misplaced, Problem, Reason
from pic.model.pass_through import BOOLEAN, OPTIONS, Option, OptionValues, Value
from pic.model.signs import Sign
from pic.model.troubles import Cause
from pic.planning.sources import key_causes
from pic.planning.sources.foreign import peers
from pic.planning.sources.key_causes import MOST_SHOWN as MOST_SHOWN  # noqa: PLC0414 - exported
from pic.planning.sources.keys import (
    ACCESS_AS_CODE,
    HEALTH_CHECK,
    IMPLY_SSO,
    KEPT,
    KEYS,
    LOOK_ALIKES,
    MEMBERS,
    NAMES,
    PASSING,
    PORTS,
    PREFIX,
    REQUIRE_LOGIN,
    SECRET_REFS,
    SENSITIVE,
    STOP_NOTHING,
    STOP_PATHS,
    VISIBILITY,
    WHO_PASSES,
    Key,
    describe_invalid_effect,
)
from pic.planning.sources.look_alikes import LookAlike
lazy from pic.planning.sources import access_values, list_comments

__all__ = [
    "ACCESS_AS_CODE",
    "IMPLY_SSO",
    "KEPT",
    "KEYS",
    "LOOK_ALIKES",
    "MEMBERS",
    "NAMES",
    "PORTS",
    "PREFIX",
    "WHO_PASSES",
    "Key",
]

LEGACY_CLASS = "kubernetes.io/ingress.class"
CANARY = "nginx.ingress.kubernetes.io/canary"

# The switches that pic applies even if their key is misspelt, each with its effect.
_EFFECTS = {
    "sso": "a login is required",
    REQUIRE_LOGIN: "nobody gets in unless the host has a login",
    "block-access": "a block is required",
}
PROTECTING = frozenset(_EFFECTS)
# Keys that decide the public hosts.
_HOST_NAME_KEYS = frozenset({"domain-name", "subdomain"})
# Keys that close a host by something else than a login, so that pic has nothing to fall back on.
_CREDENTIAL_OR_PRIVATE_KEYS = frozenset({*SECRET_REFS.values(), VISIBILITY})
# Keys that keep visitors out of a host that stays.
RESTRICTING = PROTECTING.union(WHO_PASSES)
# The similarity of a name with two typos, such as `blok-acess`, to the right one.
_TWO_TYPOS_SIMILARITY = 0.85
# Without pic's prefix, a name of up to this length has no typos: `slo` is not `sso`.
_SHORT_NAME = 5
# Words about who gets in. `access` and `secret` are none, as in `enable-access-log`.
_PROTECTING_WORDS = re.compile(
    r"allow|auth(?!ors?\b)|basic|block|credential|deni|deny|emails|login|pass(?!through)|"
    r"permit|pincode|protect|restrict|whitelist"
)
# The first action of a list of rules, after the punctuation and the comments of YAML.
_FIRST_ACTION = re.compile(r"""([-\s\["']|#.*\n)*(allow|deny|pass)\b""", re.IGNORECASE)

# How many keys a message shows.
MOST_KEYS = 10
# A longer value is not parsed. Kubernetes allows 256 KiB of annotations on an object.
LONGEST_VALUE = 4096
LONGEST_LIST = 64 * 1024

# The API server stores annotations as text and does not check them, so each spelling that YAML
# authors use for a boolean counts.
TRUE = frozenset({"true", "yes", "on", "1"})
FALSE = frozenset({"false", "no", "off", "0"})


class Switch(StrEnum):
    """The value of a yes-or-no annotation."""

    ABSENT = "absent"
    ON = "on"
    OFF = "off"
    UNREADABLE = "unreadable"


@dataclass(frozen=True, slots=True, kw_only=True)
class IngressOptions:
    """The parsed annotations of one Ingress.

    Attributes:
        tunnel: With or without a namespace, and several with commas; None if none is named.
        is_kept: A value is unreadable, so the paths of the Ingress stay as they are.
        stops_host: That value stops the other sources of its hosts too.
        hosts_unknown: The unreadable value is one that decides the public hosts.
        signs: The protections of other controllers, whether or not anything excuses them.
        unusable: The first value for which the hosts stay as they are; None if `is_kept` is false.
        mistakes: The cause of each such value.
        access: Who gets in. A credential (password, PIN or basic auth) names its Secret.
        require_login: The hosts need a login, which may come from Pangolin's dashboard.
        block_by_mistake: `block_access` is true only because of an invalid value.
        no_sso: The annotation `sso` is false.
        credential_unreadable: An annotation for a credential or for a private host is unreadable.
        protection_unreadable: The same for any protection, so a live host must not stay open.
        invalid: The annotations that have the right key and an invalid value.
        unreadable: The annotations for which `protection_unreadable` is true.
        has_rule_conflict: The rules refuse everyone only because those of a route and of its
            Gateway were merged.
        role_lists: The lists of a route and of its Gateway, whose common roles are in `access`.
        unclear: The annotations about access that have no valid value, although the source has
            them, or a misspelt or misplaced key that stands for them.
        sso_by_mistake: `sso` is true only because of an unclear annotation that implies it.
        invalid_sso: The problem of an `sso` that is neither true nor false.
        has_imposed_sso: `sso` is true only because of that value.
    """

    enabled: Switch = Switch.ABSENT
    tunnel: str | None = None
    domain: str | None = None
    subdomain: str | None = None
    sso: bool = False
    block_access: bool = False
    block_by_mistake: bool = False
    path_regex: bool = False
    scheme: str | None = None
    is_kept: bool = False
    stops_host: bool = False
    hosts_unknown: bool = False
    signs: tuple[Sign, ...] = ()
    access: Access = NO_ACCESS
    health: HealthCheck | None = None
    rewrite: Rewrite | None = None
    require_login: bool = False
    no_sso: bool = field(default=False, compare=False)
    credential_unreadable: bool = field(default=False, compare=False)
    protection_unreadable: bool = field(default=False, compare=False)
    unreadable: frozenset[str] = field(default=frozenset(), compare=False)
    invalid: frozenset[str] = field(default=frozenset(), compare=False)
    has_rule_conflict: bool = field(default=False, compare=False)
    role_lists: tuple[tuple[str, ...], ...] = field(default=(), compare=False)
    unclear: frozenset[str] = field(default=frozenset(), compare=False)
    sso_by_mistake: bool = field(default=False, compare=False)
    invalid_sso: Problem | None = field(default=None, compare=False)
    has_imposed_sso: bool = field(default=False, compare=False)
    problems: tuple[Problem, ...] = field(default=(), compare=False)
    unusable: Problem | None = field(default=None, compare=False)
    mistakes: tuple[Cause, ...] = field(default=(), compare=False)

    @property
    def asks_for_block(self) -> bool:
        """Whether a valid value asks for a block. An invalid one gets only a temporary block."""
        return self.block_access and not self.block_by_mistake

    @property
    def has_invalid_check(self) -> bool:
        """Whether a key of the health check is invalid, so that the whole check stays as it is."""
        return not self.invalid.isdisjoint(HEALTH_CHECK)

    @property
    def renames_hosts(self) -> bool:
        """Whether `domain-name` or `subdomain` is set, and so may rename the rules' hosts."""
        return bool(self.domain or self.subdomain)

    @property
    def policy(self) -> AccessPolicy:
        """The access that the annotations ask for. A required login counts as SSO."""
        return make_declared_policy(
            self.access, sso=self.sso or self.require_login, blocked=self.block_access
        )

    @property
    def restricts(self) -> bool:
        """Whether the annotations ask for any access but public."""
        return self.policy.level is not AccessLevel.PUBLIC


NO_OPTIONS = IngressOptions()


def with_block_of(options: IngressOptions, others: Sequence[IngressOptions]) -> IngressOptions:
    """Return options that also have the block of other sources."""
    sides = (options, *others)
    if not any(side.block_access for side in sides):
        return options
    is_asked_for = any(side.asks_for_block for side in sides)
    return replace(options, block_access=True, block_by_mistake=not is_asked_for)


def parse_switch(
    values: Mapping[str, str | None], key: str, *, null: Switch = Switch.ABSENT
) -> Switch:
    """Read a yes-or-no annotation: true/false/yes/no/on/off/1/0, any case, trimmed.

    Args:
        values: The annotations of an Ingress.
        key: The annotation to read.
        null: What a null counts as.
    """
    if key not in values:
        return Switch.ABSENT
    value = values[key]
    if value is None:
        return null
    text = value.strip().lower()
    if text in TRUE:
        return Switch.ON
    return Switch.OFF if text in FALSE else Switch.UNREADABLE


def read(
    values: Mapping[str, str | None],
    labels: Mapping[str, str] | None = None,
    namespace: str = "",
    inherited: Access = NO_ACCESS,
) -> IngressOptions:
    """Parse pic's annotations on a source into options, with the problems found in them.

    A look-alike is a key that seems meant as one of pic's: it is misspelt, lacks the prefix, or is
    a label. Without pic's keys and look-alikes, the result is `NO_OPTIONS`.

    Args:
        values: The annotations of an Ingress.
        labels: Its labels. One with the key of an annotation counts as a misspelt annotation.
        namespace: Its namespace. Its credentials must name Secrets there; empty allows any.
        inherited: For a route, the access that its Gateway asks for. `values` then includes the
            Gateway's annotations.
    """
    if not values and not labels:
        return NO_OPTIONS
    # Equal rules of two Gateways may differ in their spelling, so those cannot be a key.
    if inherited is NO_ACCESS:
        return _read_own(tuple(values.items()), tuple((labels or {}).items()), namespace)
    return _parse_options(values, labels, namespace, inherited)


@lru_cache(maxsize=4096)  # many steps of a plan ask about each source
def _read_own(
    values: tuple[tuple[str, str | None], ...], labels: tuple[tuple[str, str], ...], namespace: str
) -> IngressOptions:
    return _parse_options(dict(values), dict(labels), namespace, NO_ACCESS)


def _parse_options(
    values: Mapping[str, str | None],
    labels: Mapping[str, str] | None,
    namespace: str,
    inherited: Access,
) -> IngressOptions:
    ours = {
        key.removeprefix(PREFIX): value for key, value in values.items() if key.startswith(PREFIX)
    }
    look_alikes = find_look_alikes(values, labels)
    return (
        _Reader(ours, look_alikes).parse_options(namespace, inherited)
        if ours or look_alikes
        else NO_OPTIONS
    )


def find_look_alikes(
    values: Mapping[str, str | None], labels: Mapping[str, str] | None = None
) -> tuple[LookAlike, ...]:
    """Return the keys that lack pic's prefix, and then those that misspell it or are labels."""
    without_prefix = (
        LookAlike(key, name, values[key], lacks_prefix=True)
        for key in sorted(values)
        if (name := key if key in NAMES else _resolve_stray_protection(key, values[key]))
    )
    return (*without_prefix, *LOOK_ALIKES.find_all(values, labels or {}))


@lru_cache(maxsize=4096)  # each annotation of each object comes here, and few keys are distinct
def resolve_stray_key(key: str) -> str | None:
    """Return the protection that a key names under another prefix or none, as `SSO` does."""
    if key.startswith(PREFIX) or key in peers.KEYS or LOOK_ALIKES.resolve_typo(key):
        return None
    written = key.rpartition("/")[2]
    name = LOOK_ALIKES.resolve_key(f"{PREFIX}{written}")
    is_plain = len(written) > _SHORT_NAME or written.lower() == name
    return name if name in RESTRICTING and is_plain else None


def _resolve_stray_protection(key: str, value: str | None) -> str | None:
    """Return the protection that a stray key names, if its value asks for that; else None.

    Other tools have `visibility` and `rules` too, so these count only with a value of pic's.
    """
    name = resolve_stray_key(key)
    if name == VISIBILITY:
        return name if (value or "").strip().lower() == "private" else None
    if name == "rules":
        return name if _FIRST_ACTION.match(value or "") else None
    is_off = parse_switch({key: value}, key) is Switch.OFF
    return None if is_off else name


def may_be_meant(alike: LookAlike) -> bool:
    """Say whether a look-alike of a protection is meant for pic, and not for another tool."""
    return not alike.lacks_prefix or _resolve_stray_protection(alike.key, alike.value) is not None


def read_rules(value: str | None) -> tuple[AccessRule, ...]:
    """Return the rules that a value would set under the key `rules`; none if it is invalid."""
    if not _FIRST_ACTION.match(value or ""):
        return ()
    return read({f"{PREFIX}rules": value}).access.rules or ()


def asks_for_protection(key: str, value: str | None) -> bool:
    """Say whether an annotation is, or looks like, one of pic's that asks for protection."""
    # The name of pic's annotation that the key is or misspells, such as `sso`.
    name = LOOK_ALIKES.resolve_key(key)
    if name is None:
        return False
    alike = LookAlike(key, name, value)
    return _is_risky_typo(alike) or (name in PROTECTING and _may_mean_on(alike))


def is_bare_protection(source: Ingress, key: str) -> bool:
    """Say whether an annotation would add a protection if it had pic's prefix and spelling."""
    value = source.annotations[key]
    name = _resolve_stray_protection(key, value)
    # If the right key says the same, the protection is in place.
    return name is not None and (f"{PREFIX}{name}", value) not in source.annotations.items()


def suggest_name(name: str) -> str:
    """Return the annotation whose name is closest to an unknown one; "" if none is close."""
    return next(iter(get_close_matches(name[:MOST_SHOWN], NAMES, n=1)), "")


def sounds_like_protection(name: str) -> bool:
    """Say whether an unknown name, such as `allowed-emails`, is a guess at a protection of pic."""
    return bool(_PROTECTING_WORDS.search(name.lower())) and suggest_name(name) in RESTRICTING


def is_unknown(key: str) -> bool:
    """Say whether a key has pic's prefix, but is no annotation that pic knows.

    `peers.KEYS` are the annotations of other controllers for Pangolin. They count as known, because
    one of those controllers uses the same prefix as pic.
    """
    name = key.removeprefix(PREFIX)
    return name != key and name not in NAMES and key not in peers.KEYS


@lru_cache(maxsize=4096)  # each annotation of each object comes here, and few keys are distinct
def is_meant_for_pic(key: str) -> bool:
    """Say whether a key is unknown, but has pic's prefix or one that looks like it.

    A key without any prefix counts if it is a guess at a protection, as `password-secret` is.
    """
    if key.startswith(PREFIX) or key in NAMES or key in peers.KEYS:
        return is_unknown(key)
    prefix, slash, _ = key.rpartition("/")
    if slash:
        return LOOK_ALIKES.is_near(prefix)
    return (
        key.lower().startswith(PREFIX.removesuffix("/"))
        or LOOK_ALIKES.resolve_typo(f"{PREFIX}{key}") in RESTRICTING
        or _PROTECTING_WORDS.match(key.lower()) is not None
    )


def resembles_protection(key: str, value: str | None) -> bool:
    """Say whether an annotation may ask for a protection, with about two typos in its key.

    An example is `blok-acess: "true"`. That is too vague to apply the protection, but too close to
    publish the host without it. An annotation with the value false asks for nothing.
    """
    near = get_close_matches(key.removeprefix(PREFIX), RESTRICTING, cutoff=_TWO_TYPOS_SIMILARITY)
    # A key that `LOOK_ALIKES` recognises as a plain typo is handled as that annotation instead.
    return (
        bool(near)
        and not LOOK_ALIKES.resolve_typo(key)
        and parse_switch({key: value}, key) is not Switch.OFF
    )


def with_misplaced_keys(
    options: IngressOptions, keys: Sequence[Misplaced], place: str
) -> IngressOptions:
    """Return `options` with the error that annotations for protection are in the wrong place.

    The error keeps the source's live hosts as they are and its new hosts unexposed (`is_kept`).
    `keys` are the misplaced annotations, and `place` says where they belong, such as "in
    metadata.annotations".
    """
    shown = tuple(keys[:MOST_KEYS])
    text = f"pic does not read {', '.join(map(str, shown))}"
    cause = Cause(Reason.UNKNOWN_ANNOTATION, text, f"Write it {place}", facts=tuple(map(str, keys)))
    message = f"{cause}. Until then {KEPT}"
    problem = Problem(Reason.UNKNOWN_ANNOTATION, message, misplaced=shown, typed_cause=cause)
    problems = (*options.problems, problem)
    meant = {LOOK_ALIKES.resolve_key(misplaced.key) for misplaced in keys}
    return replace(
        options,
        is_kept=True,
        stops_host=True,
        unusable=options.unusable or problem,
        mistakes=(*options.mistakes, cause),
        problems=problems,
        credential_unreadable=options.credential_unreadable
        or not _CREDENTIAL_OR_PRIVATE_KEYS.isdisjoint(meant),
        protection_unreadable=options.protection_unreadable or not RESTRICTING.isdisjoint(meant),
        unreadable=options.unreadable | (RESTRICTING & meant),
        unclear=options.unclear | (RESTRICTING & meant) - _list_valid_names(options.access),
    )


def _list_valid_names(access: Access) -> set[str]:
    """Return the annotations that have set the parts of an access."""
    return {name for part, name in PASSING.items() if getattr(access, part) is not None}


def has_access_annotation(source: Ingress) -> bool:
    """Say whether a source has one of pic's annotations about who gets in."""
    return any(f"{PREFIX}{name}" in source.annotations for name in RESTRICTING)


def find_yaml_problems(ingress: Ingress) -> Iterator[Problem]:
    """Yield the YAML mistakes in a source's annotations: unquoted values and repeated keys."""
    if not_text := ingress.mistakes.not_text:
        keys = ", ".join(key[:MOST_SHOWN] for key in not_text[:MOST_KEYS])
        message = (
            f"the API server accepts only strings in annotations. Put the value of {keys} in quotes"
        )
        yield Problem(Reason.ANNOTATION_NOT_TEXT, message)
    for key in ingress.mistakes.repeated:
        if key == "annotations":
            message = (
                "the key annotations occurs twice, so all annotations under the first key are lost"
            )
            yield Problem(Reason.DUPLICATE_KEY, message)
        elif LOOK_ALIKES.resolve_key(key) in SENSITIVE:
            message = f"{key} occurs twice, and only the last value applies"
            yield Problem(Reason.DUPLICATE_KEY, message)


class _Reader:
    """Collects problems while it reads the values."""

    def __init__(self, values: Mapping[str, str | None], look_alikes: Sequence[LookAlike]) -> None:
        self.values = values
        self.look_alikes = look_alikes
        self.problems: list[Problem] = []
        # The problems that keep the source's hosts as they are, by annotation.
        self.unreadable: dict[str, Problem] = {}
        self.invalid: dict[str, Problem] = {}

    def parse_options(self, namespace: str, inherited: Access) -> IngressOptions:
        """Return the options of all of pic's annotations on the source, with the problems found.

        `namespace` is the source's, and `inherited` is the access that a route's Gateway asks for.
        """
        self.report_unknown_keys()
        options = IngressOptions(
            enabled=self.parse_switch("enabled"),
            tunnel=self.parse_text(
                "tunnel-name", lists.format_with_commas, "the name of a site or PangolinTunnel"
            ),
            domain=self.parse_text("domain-name", names.normalise_public_host, "a domain"),
            subdomain=self.parse_text("subdomain", _parse_subdomain, "one or more DNS labels"),
            sso=self.parse_login(),
            block_access=self.parse_protection("block-access", "the host is blocked"),
            path_regex=self.parse_switch("path-regex") is Switch.ON,
            scheme=self.parse_text("backend-scheme", _parse_scheme, ALLOWED_SCHEMES),
            access=self.parse_access(namespace, inherited),
            health=self.parse_health_check(),
            rewrite=self.parse_rewrite(),
            require_login=self.parse_protection(REQUIRE_LOGIN, "it counts as true"),
            no_sso=parse_switch(self.values, "sso") is Switch.OFF,
        )
        # The calls above have put the problem of each bad value into `self.unreadable`.
        name_errors = [
            problem for name, problem in self.unreadable.items() if name in _HOST_NAME_KEYS
        ]
        unclear = self.list_unclear_names()
        is_sso_invalid = (
            parse_switch(self.values, "sso", null=Switch.UNREADABLE) is Switch.UNREADABLE
        )
        return replace(
            options,
            unclear=unclear,
            invalid=frozenset(self.invalid),
            block_by_mistake=options.block_access and not self.has_valid_block(),
            sso_by_mistake=options.sso and not self.means_sso(options.access, unclear),
            invalid_sso=self.invalid["sso"] if is_sso_invalid else None,
            has_imposed_sso=is_sso_invalid and options.sso and not self.has_other_cause_for_sso(),
            is_kept=bool(self.unreadable),
            stops_host=not STOP_PATHS.issuperset(self.unreadable),
            hosts_unknown=bool(name_errors),
            credential_unreadable=not _CREDENTIAL_OR_PRIVATE_KEYS.isdisjoint(self.unreadable),
            protection_unreadable=not RESTRICTING.isdisjoint(self.unreadable),
            unreadable=RESTRICTING.intersection(self.unreadable),
            unusable=next(iter([*name_errors, *self.unreadable.values()]), None),
            mistakes=tuple(problem.cause for problem in self.unreadable.values()),
            problems=tuple(self.problems),
        )

    def list_unclear_names(self) -> frozenset[str]:
        """Return the annotations about access that are invalid, or only there under a wrong key."""
        meant = {alike.name for alike in self.look_alikes if _may_mean_on(alike)}
        others = self.values.keys() - {alike.key.removeprefix(PREFIX) for alike in self.look_alikes}
        for name in sorted(others.difference(NAMES))[:MOST_KEYS]:
            if name in self.unreadable or sounds_like_protection(name):
                meant.add(suggest_name(name))
        return RESTRICTING.intersection(self.invalid.keys() | meant.difference(self.values))

    def has_valid_block(self) -> bool:
        """Say whether `block-access` has a valid true, even under a misspelt key."""
        misspelt = (alike.value for alike in self.look_alikes if alike.name == "block-access")
        values = (self.values.get("block-access"), *misspelt)
        return any((value or "").strip().lower() in TRUE for value in values)

    def means_sso(self, access: Access, unclear: frozenset[str]) -> bool:
        """Say whether `sso` is on, misspelt or invalid, or a valid annotation implies it."""
        switch = parse_switch(self.values, "sso", null=Switch.UNREADABLE)
        return (
            switch in (Switch.ON, Switch.UNREADABLE)
            or any(alike.name == "sso" and _is_applied(alike) for alike in self.look_alikes)
            or bool(access.private)
            or any(name in self.values and name not in unclear for name in IMPLY_SSO)
        )

    def report_unknown_keys(self) -> None:
        """Report the misspelt keys, and then the other unknown keys with pic's prefix.

        A key that may be meant as a protection also goes into `self.unreadable`, which keeps the
        source's hosts as they are.
        """
        for alike in self.look_alikes:
            cause = _make_look_alike_cause(alike)
            problem = Problem(
                Reason.UNKNOWN_ANNOTATION, _describe_look_alike(alike), typed_cause=cause
            )
            self.problems.append(problem)
            if _is_risky_typo(alike):
                self.unreadable[alike.name] = problem
        others = self.values.keys() - {alike.key.removeprefix(PREFIX) for alike in self.look_alikes}
        unknown = sorted(name for name in others if is_unknown(f"{PREFIX}{name}"))
        if len(unknown) > MOST_KEYS:
            message = (
                f"{len(unknown) - MOST_KEYS} more annotations with the prefix {PREFIX} are not"
                " known"
            )
            self.problems.append(Problem(Reason.UNKNOWN_ANNOTATION, message))
        for name in (full_name[:MOST_SHOWN] for full_name in unknown[:MOST_KEYS]):
            hint = f"after that prefix, pic knows {', '.join(NAMES)}"
            if near := suggest_name(name):
                hint = f"did you mean {PREFIX}{near}?"
            message = f"{PREFIX}{name} is not a known annotation; {hint}"
            key, value = f"{PREFIX}{name}", self.values.get(name)
            cause = key_causes.make_unknown_key_cause(
                key, value, near, is_sure=False, has_sso="sso" in self.values
            )
            problem = Problem(Reason.UNKNOWN_ANNOTATION, message, typed_cause=cause)
            if resembles_protection(key, value):
                problem = replace(problem, message=f"{message} Until then {KEPT}")
                self.unreadable[name] = problem
            self.problems.append(problem)

    def report_invalid_value(self, name: str, allowed: str, effect: str = "") -> None:
        """Record the problem that the annotation `name` has an unusable value.

        `allowed` says what the value must be, and `effect` what pic does until it is corrected.
        Without one, the problem goes into `self.unreadable` if it stops anything.
        """
        value = self.values[name]
        shown = "null" if value is None else repr(value[:80])[:80]
        if value and allowed == access_values.SECRET_NAME:
            # Its author may have written the password itself.
            shown = "a value that pic does not show"
        # The value may be a template variable that no tool has replaced.
        if variable := describe_unfilled((value or "")[:1024]):
            shown = f"{shown} ({variable})"
        key = f"{PREFIX}{name}"
        text = f"{key} is {shown}, but must be {allowed}"
        facts = key_causes.list_facts(key, value)
        cause = Cause(Reason.INVALID_ANNOTATION, text, "Correct the value", facts=facts)
        message = f"{text}. Until it is corrected, {effect or describe_invalid_effect(name)}"
        if value is None and name in RESTRICTING:
            message += (
                ". But kubectl apply drops an annotation without a value, so a new host would then"
                " lack this protection, and may be public. If the value begins with #, put it in"
                " quotes"
            )
        problem = Problem(Reason.INVALID_ANNOTATION, message, annotation=key, typed_cause=cause)
        self.problems.append(problem)
        self.invalid[name] = problem
        if not effect and name not in STOP_NOTHING:
            self.unreadable[name] = problem

    def parse_protection(self, name: str, effect: str) -> bool:
        """Say whether the switch `name`, one of `PROTECTING`, is on.

        An unreadable value counts as on, and is reported with `effect`, which says what pic does
        meanwhile. A misspelt key (one of `look_alikes`) counts as on unless its value is false.
        """
        # Only a manifest file can have a null: `sso:` without a value. Its author seems to want
        # protection, so the null counts as unreadable, and an unreadable value protects.
        state = self.parse_switch(name, effect, null=Switch.UNREADABLE)
        return state in (Switch.ON, Switch.UNREADABLE) or any(
            alike.name == name and _is_applied(alike) for alike in self.look_alikes
        )

    def parse_login(self) -> bool:
        """Say whether the source asks for `sso`, directly or by an annotation that implies it.

        `sso-roles`, `sso-users` and `sso-provider` each require a login, even if the key is
        misspelt or `sso` is false. So does a private host. An unreadable `sso` requires one too,
        except beside a password, a PIN or basic authentication.
        """
        has_credential = not self.values.keys().isdisjoint(SECRET_REFS.values())
        if has_credential and self.parse_switch("sso", null=Switch.UNREADABLE) is Switch.UNREADABLE:
            # Pangolin accepts the credential or the login, so a login would let more people in.
            return False
        asked = self.parse_protection("sso", "pic requires a login")
        implying = [name for name in IMPLY_SSO if name in self.values]
        if implying and parse_switch(self.values, "sso") is Switch.OFF:
            allowed = f"true or absent when {implying[0]} is set"
            self.report_invalid_value("sso", allowed, "pic requires a login")
        return asked or self.has_other_cause_for_sso()

    def has_other_cause_for_sso(self) -> bool:
        """Say whether any key but `sso` itself requires SSO, even a misspelt one."""
        return (
            (self.values.get(VISIBILITY) or "").strip().lower() == "private"
            or not self.values.keys().isdisjoint(IMPLY_SSO)
            or any(alike.name in IMPLY_SSO and _is_risky_typo(alike) for alike in self.look_alikes)
            or any(alike.name == "sso" and _is_applied(alike) for alike in self.look_alikes)
        )

    def parse_access(self, namespace: str, inherited: Access) -> Access:
        """Return the roles, users, rules, credentials and pass-through options of the annotations.

        A credential may name a Secret of `namespace`, or the Secret that the route's Gateway names
        for the same credential in `inherited`.
        """

        def parse_secret_name(credential: str) -> str | None:
            given = inherited.credentials.get(credential, "")
            parse = partial(access_values.parse_secret_name, namespace=namespace, inherited=given)
            return self.parse_annotation(SECRET_REFS[credential], parse)

        access = Access(
            self.parse_annotation("sso-roles", access_values.parse_roles),
            self.parse_annotation("sso-users", access_values.parse_names),
            self.parse_annotation("whitelist-emails", access_values.parse_emails),
            self.parse_annotation("rules", access_values.parse_rules),
            OptionValues({option: self.parse_pass_through_option(option) for option in OPTIONS}),
            password=parse_secret_name("password"),
            pincode=parse_secret_name("pincode"),
            basic_auth=parse_secret_name("basic_auth"),
            private=self.parse_annotation(VISIBILITY, access_values.is_private) or None,
        )
        # Later steps compare with `is`, which is fast.
        return NO_ACCESS if access == NO_ACCESS else access

    def parse_pass_through_option(self, option: Option) -> Value | None:
        """Return the value of an annotation that pic passes on to Pangolin unchanged.

        The result is None if the annotation is absent, or unusable and reported.
        """
        name = option.annotation
        if name not in self.values:
            return None
        if option.type is BOOLEAN:
            state = self.parse_switch(name)
            return None if state is Switch.UNREADABLE else state is Switch.ON
        return self.parse_annotation(
            name, partial(access_values.parse_typed_value, value_type=option.type)
        )

    def parse_health_check(self) -> HealthCheck | None:
        """Return the health check of the annotations; None if there is none, or it is unusable."""
        path = self.parse_annotation("health-check-path", access_values.parse_path)
        interval = self.parse_annotation("health-check-interval", access_values.parse_interval)
        port = self.parse_annotation("health-check-port", access_values.parse_port)
        mode = self.parse_annotation("health-check-mode", access_values.parse_health_check_mode)
        status = self.parse_annotation("health-check-status", access_values.parse_status)
        if mode == "tcp" and (path or status):
            self.report_invalid_value(
                "health-check-mode", f"http when health-check-{'path' if path else 'status'} is set"
            )
        is_valid = self.invalid.keys().isdisjoint(HEALTH_CHECK)
        if not (is_valid and (path or interval or port or mode or status)):
            return None
        return HealthCheck(path or "/", interval, port, mode=mode or "http", status=status)

    def parse_rewrite(self) -> Rewrite | None:
        """Return the path rewrite of the annotations; None if there is none, or it is unusable."""
        path = self.parse_annotation("rewrite-path", access_values.parse_replacement)
        kind = self.parse_annotation("rewrite-type", access_values.parse_rewrite_type)
        # Only the type stripPrefix needs no replacement path.
        if path is None and kind not in (None, RewriteType.STRIP_PREFIX):
            self.report_invalid_value(
                "rewrite-type", f"{RewriteType.STRIP_PREFIX}, or used with rewrite-path"
            )
            return None
        if path and kind != RewriteType.REGEX and not path.startswith("/"):
            self.report_invalid_value("rewrite-path", "a path that begins with /")
            return None
        return Rewrite(path or "/", kind or RewriteType.PREFIX) if path or kind else None

    def parse_annotation[T](self, name: str, parse: Callable[[str], T]) -> T | None:
        """Return an annotation's value after `parse`; None if absent, or unusable and reported."""
        if name not in self.values or self.is_too_long(name):
            return None
        # A manifest file can have a key without a value. That is parsed as an empty text.
        text = (self.values[name] or "").strip()
        try:
            value = parse(text)
        except access_values.UnusableError as error:
            self.report_invalid_value(name, str(error))
            return None
        if name in list_comments.ACCESS_LISTS:
            self.problems += list_comments.check_list(f"{PREFIX}{name}", text)
        return value

    def is_too_long(self, name: str) -> bool:
        """Say whether the value of an annotation is too long to parse, and report that."""
        longest = LONGEST_LIST if name in WHO_PASSES else LONGEST_VALUE
        too_long = len(self.values[name] or "") > longest
        if too_long:
            self.report_invalid_value(name, f"at most {longest} characters long")
        return too_long

    def parse_switch(self, name: str, effect: str = "", *, null: Switch = Switch.ABSENT) -> Switch:
        """Parse a yes-or-no annotation, and report an unreadable value."""
        state = parse_switch(self.values, name, null=null)
        if state is Switch.UNREADABLE:
            self.report_invalid_value(name, "true or false", effect)
        return state

    def parse_text(self, name: str, parse: Callable[[str], str], allowed: str) -> str | None:
        """Return a parsed text annotation; None if it is absent, or unusable and so reported.

        `parse` refuses a value by raising a ValueError or by returning "". `allowed` tells the user
        what the value must be.
        """
        text = self.values.get(name)
        if text is None or self.is_too_long(name):
            return None
        try:
            value = parse(text.strip())
        except ValueError:
            value = ""
        if not value:
            self.report_invalid_value(name, allowed)
        return value or None


def _may_mean_on(alike: LookAlike) -> bool:
    """Say whether a misspelt annotation may be meant as on. Only a clear false rules that out."""
    return (
        parse_switch({alike.key: alike.value}, alike.key, null=Switch.UNREADABLE) is not Switch.OFF
    )


def _is_applied(alike: LookAlike) -> bool:
    """Say whether pic applies a misspelt switch.

    A key that is both misspelt and without the prefix gets a temporary block instead. It may
    belong to another tool, and taking a login away again would need an approval.
    """
    return _may_mean_on(alike) and (alike.key == alike.name or not alike.lacks_prefix)


def _is_risky_typo(alike: LookAlike) -> bool:
    """Say whether a misspelt annotation is so risky that its source's hosts must stay unchanged.

    That is so if it may mean `enabled: "false"`, a private host, or one of `WHO_PASSES`: roles,
    users, emails, rules and credentials. `alike.key` is the key as written, and `alike.name` is the
    annotation that is meant, without pic's prefix.
    """
    # A key without any prefix may belong to another tool, so it freezes no existing host.
    if alike.lacks_prefix:
        return False
    # If pic guessed that it means `enabled: "false"`, it would delete a live host.
    if alike.name == "enabled":
        return parse_switch({alike.key: alike.value}, alike.key) is not Switch.ON
    if alike.name == VISIBILITY:
        return (alike.value or "").strip().lower() not in ("public", *FALSE)
    return alike.name in WHO_PASSES


def _make_look_alike_cause(alike: LookAlike) -> Cause:
    cause = key_causes.make_unknown_key_cause(alike.key, alike.value, alike.name, is_sure=True)
    if not alike.is_label:
        return cause
    text = f"{alike.key[:MOST_SHOWN]} is a label"
    return replace(cause, text=text, fix=f"Write it as the annotation {PREFIX}{alike.name}")


def _describe_look_alike(alike: LookAlike) -> str:
    """Return the message about a misspelt annotation, with the right key and the effect.

    `alike.name` is the annotation that is meant, without pic's prefix. pic applies `sso` and
    `block-access` (`PROTECTING`) even if they are misspelt. What becomes of each host is in a
    notice of `unclear_protection`.
    """
    key = alike.key[:MOST_SHOWN]
    right_key = f"{PREFIX}{alike.name}"
    message = f"{key} is not a known annotation; did you mean {right_key}?"
    lacks_prefix = alike.lacks_prefix
    if lacks_prefix:
        message = f"the annotation {key} lacks pic's prefix; did you mean {right_key}?"
    if alike.is_label:
        message = f"{key} is a label. Write it as the annotation {right_key}."
    if _is_risky_typo(alike):
        return f"{message} Until then {KEPT}"
    if alike.name not in PROTECTING or not _is_applied(alike):
        return f"{message} Until then pic does not apply it" if lacks_prefix else message
    effect = _EFFECTS[alike.name]
    if lacks_prefix:
        return f"{message} Until then a new host is refused, and for an existing one {effect}"
    return f"{message} Until then pic applies it anyway, and {effect}"


def _parse_subdomain(value: str) -> str:
    """Return a subdomain in its normal form, or raise a ValueError."""
    # A subdomain need not be a host name of its own: "v1.2" would count as an address.
    return names.normalise_host(f"{value}.example").removesuffix(".example")


def _parse_scheme(value: str) -> str:
    """Return the scheme that a value stands for; "" for an unknown value."""
    return SCHEME_ALIASES.get(value.lower(), "")
