"""Parses and validates the values of the annotations for access as code. No I/O.

A value that Pangolin would refuse, or would take for something else, never leaves pic. So each
parser is as strict as Pangolin, and stricter where a value is probably a mistake.
"""

import json
import re
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from functools import lru_cache

import yaml

from pic.core import lists
from pic.model.access_control.access import ALLOW, DENY, PASS, AccessRule
from pic.model.access_control.meant_rules import with_meant_rules
from pic.model.access_control.rule_kinds import RULE_KINDS
from pic.model.access_control.rule_values import strip_punctuation
from pic.model.backends import RewriteType
from pic.model.pass_through import HOST_PATTERN, Value, ValueType

# Pangolin gives the role of administrators this name, which cannot be changed.
ADMIN = "Admin"
MOST_RULES = 100
MOST_EMAILS = 50  # Pangolin takes no longer whitelist
LONGEST_INTERVAL = 86400  # seconds
SECRET_NAME = "the name of a Secret"  # noqa: S105 - words
_MOST_SHOWN = 60
_LONGEST_EMAIL = 254
_LONGEST_NUMBER = 20
_MAX_DEPTH = 4
_EXPECTED_LIST = "a list in YAML, such as '- allow cidr 10.0.0.0/8'"
# Every value is text, so that the country NO is not a boolean.
_LOADER = yaml.CBaseLoader if yaml.__with_libyaml__ else yaml.BaseLoader
_ACTIONS = (ALLOW, DENY, PASS)
_EMAIL = re.compile(
    r"\*@[\w.-]+\.[a-z]{2,}|([\w'+-]+\.)*[\w'+-]*[\w+-]@([a-z0-9][a-z0-9-]*\.)+[a-z]{2,}", re.ASCII
)
# An identity provider may give a user an address that a whitelist would not take.
_LIKE_EMAIL = re.compile(r"[^@#][^@]*@[^@.]+(\.[^@.]+)+")
# Two addresses without a comma between them.
_TWO_EMAILS = re.compile(r"@[^@.]+\.[^@#]+@[^@.]+\.")
_SECRET = re.compile(HOST_PATTERN.replace("A-Z", ""))
# ASCII without the space and the backtick, which would end the rule of the proxy.
_PATH = re.compile(r"/[!-_a-~]*")
_RULE_IN_COMMENT = re.compile(
    r"""\b(allow|deny|pass)[\s,"']+(?=([\w-]{1,20})[\s,"']+(\S{1,1000}))""", re.IGNORECASE
)
_REPLACEMENT = re.compile(r"[!-_a-~]+")


class UnusableError(ValueError):
    """A value cannot be used. The message describes the allowed values."""


def parse_names(text: str) -> tuple[str, ...]:
    """Return the usernames and email addresses in a list."""
    found = {name for item in lists.split_items(text) for name in _split_addresses(item)} - {""}
    _check_names(found)
    _check_commas(found)
    return tuple(sorted(found))


def _split_addresses(item: str) -> list[str]:
    """Split an item at spaces and semicolons if each part is an address. A username stays whole."""
    parts = lists.split_items(", ".join(item.replace(";", " ").split()))
    return parts if parts and all(map(_LIKE_EMAIL.fullmatch, parts)) else [item]


def parse_roles(text: str) -> tuple[str, ...]:
    """Return the roles besides that of administrators, who pass every login without being named."""
    found = set(lists.split_items(text)) - {""}
    # Like a space, a tab may stand where a comma was meant. Only the existing roles can tell.
    _check_names({name.expandtabs() for name in found})
    return tuple(sorted(found - {ADMIN}))


def _check_names(names: set[str]) -> None:
    if not names or not all(map(str.isprintable, names)):
        raise UnusableError("names, separated by commas")


def _check_commas(names: Iterable[str]) -> None:
    if any(map(_TWO_EMAILS.search, names)):
        raise UnusableError("names, with a comma between any two addresses")


def parse_emails(text: str) -> tuple[str, ...]:
    """Return the email addresses of a whitelist; `*@example.com` stands for a whole domain."""
    found = tuple(sorted({name.lower() for name in parse_names(text)}))
    for email in found:
        if len(email) > _LONGEST_EMAIL or not _EMAIL.fullmatch(email):
            raise UnusableError(
                f"email addresses, and {email[:_MOST_SHOWN]!r} is not an email address"
            )
    if len(found) > MOST_EMAILS:
        raise UnusableError(f"at most {MOST_EMAILS} email addresses, not {len(found)}")
    return found


@lru_cache(maxsize=1024)  # YAML is slow, and a run needs each list before it plans and in each plan
def parse_rules(text: str) -> tuple[AccessRule, ...]:
    """Parse the annotation `rules` into access rules, in their order and without duplicates.

    The text is a YAML list, or a string with commas, of rules such as `allow cidr 10.0.0.0/8`.
    Anything else raises an `UnusableError` that says what the value must be. The result also has
    the rules that the written ones plainly mean.
    """
    numbered = enumerate(_split_rules(text), 1)
    rules = (_build_written_rule(number, *tokens) for number, tokens in numbered)
    return with_meant_rules(tuple(dict.fromkeys(rules)))


def _build_written_rule(number: int, action: str, match: str, value: str) -> AccessRule:
    return _build_rule(
        number, action, match, strip_punctuation(value) if match == "path" else value
    )


@lru_cache(maxsize=1024)
def parse_literal_rules(text: str) -> tuple[AccessRule, ...]:
    """Parse a list like `parse_rules`, but add no rule, and leave commas and quotes in paths."""
    rules = (_build_rule(number, *tokens) for number, tokens in enumerate(_split_rules(text), 1))
    return tuple(dict.fromkeys(rules))


def salvage_names(text: str, old: Iterable[str], *, are_emails: bool) -> tuple[str, ...]:
    """Return the valid items of an invalid list, and the `old` names within its other items."""
    names: set[str] = set()
    for item in lists.split_items(text):
        try:
            names.update(parse_emails(json.dumps(item)) if are_emails else _check_name(item))
        except UnusableError:
            names.update(name for name in old if name.lower() in item.lower())
    return tuple(sorted(names))


def _check_name(item: str) -> list[str]:
    _check_names({item.expandtabs()} - {""})
    _check_commas(_split_addresses(item))
    return [item]


def salvage_rules(text: str, old: Collection[AccessRule]) -> list[AccessRule]:
    """Return the valid items of an invalid list of rules, and the `old` rules within the others."""
    try:
        listed = _load_yaml(text)
    except UnusableError:
        listed = None
    if isinstance(listed, str):
        listed = lists.split_items(text)
    rules = []
    for item in listed if isinstance(listed, list) else [text]:
        try:
            rules.append(_build_written_rule(1, *_split_rule(1, item)))
        except UnusableError:
            words = " ".join(map(str, item)) if isinstance(item, list) else str(item)
            rules += (rule for rule in find_rules_in_comment(words) if rule in old)
    return list(dict.fromkeys(rules))


def find_doubtful_rule_comments(text: str) -> list[str]:
    """Return the comments of a valid list of rules that may have swallowed later rules."""
    if "#" not in text:
        return []
    is_yaml = not isinstance(_load_yaml(text), str)
    return lists.find_doubtful_comments(text, is_yaml=is_yaml, has_item=_has_rule)


def _has_rule(comment: str) -> bool:
    return any(find_rules_in_comment(comment))


def find_rules_in_comment(comment: str) -> Iterator[AccessRule]:
    """Yield each valid rule that a comment has, in whichever spelling of a list."""
    for action, match, rest in _RULE_IN_COMMENT.findall(comment):
        # A comma may end the rule, or belong to a value such as POST,PUT.
        for value in (rest, rest.partition(",")[0]):
            with suppress(UnusableError):
                yield _build_rule(1, *_split_rule(1, [action, match, value.strip(",\"']")]))


def _load_yaml(text: str) -> object:
    try:
        _check_size(text)
        return yaml.load(text, Loader=_LOADER)  # noqa: S506 - it makes only text
    except yaml.YAMLError, UnicodeError:
        raise UnusableError(_EXPECTED_LIST) from None


def _split_rules(text: str) -> Iterator[tuple[str, str, str]]:
    """Return the action, the match and the value of each rule, or raise an `UnusableError`."""
    listed = _load_yaml(text)
    if isinstance(listed, str):
        listed = lists.split_items(text)
    if not isinstance(listed, list):
        raise UnusableError(_EXPECTED_LIST)
    if len(listed) > MOST_RULES:
        raise UnusableError(f"at most {MOST_RULES} rules, not {len(listed)}")
    return (_split_rule(number, item) for number, item in enumerate(listed, 1))


def _check_size(text: str) -> None:
    """Raise an `UnusableError` if a YAML text is far larger or deeper than any list of rules."""
    # The YAML scanner takes quadratic time in the number of open brackets, so count those first.
    if text.count("[") + text.count("{") > _MAX_DEPTH * MOST_RULES:
        raise UnusableError(_EXPECTED_LIST)
    depth = 0
    for count, event in enumerate(yaml.parse(text, Loader=_LOADER)):
        depth += isinstance(event, yaml.CollectionStartEvent)
        depth -= isinstance(event, yaml.CollectionEndEvent)
        if depth > _MAX_DEPTH:
            raise UnusableError(_EXPECTED_LIST)
        if count > 10 * MOST_RULES:
            raise UnusableError(f"at most {MOST_RULES} rules")


def _split_rule(number: int, item: object) -> tuple[str, str, str]:
    """Return the three tokens of one item of the list of rules, which is a string or a list.

    `number` is the item's position, for the `UnusableError` that anything else raises.
    """
    if isinstance(item, dict):
        raise UnusableError(
            f"a list of rules. Rule {number} is a map. Write its action, match and value as three"
            " words, such as '- allow cidr 10.0.0.0/8'"
        )
    tokens = item.split() if isinstance(item, str) else item
    if not isinstance(tokens, list) or not all(isinstance(token, str) for token in tokens):
        raise UnusableError(f"a list of rules. Rule {number} is not a string")
    try:
        action, match, value = tokens
    except ValueError:
        shown = " ".join(tokens)[:_MOST_SHOWN]
        hint = ""
        # A comma separates rules, so the rest of a value such as POST,PUT ends up here.
        if number > 1 and len(tokens) == 1:
            hint = (
                ". Give each path, address or country a rule of its own. If one value has commas,"
                " as POST,PUT does, give each rule a line that begins with '- '"
            )
        raise UnusableError(
            f"a list of rules. Rule {number}, {shown!r}, is not three words (an action, what to"
            f" match, and a value){hint}"
        ) from None
    return action.lower(), match.lower().replace("_", "-"), value


def _build_rule(number: int, action: str, match: str, value: str) -> AccessRule:
    """Return an access rule with its value in normal form, or raise an `UnusableError`.

    In `allow cidr 10.0.0.0/8`, the tokens are `action`, `match` and `value`. `number` is the rule's
    position in its list, for the message.
    """
    where = f"a list of valid rules. In rule {number}"
    if action not in _ACTIONS:
        raise UnusableError(f"{where}, {action[:_MOST_SHOWN]!r} is not {_format_choices(_ACTIONS)}")
    if match not in RULE_KINDS:
        raise UnusableError(
            f"{where}, {match[:_MOST_SHOWN]!r} is not {_format_choices(tuple(RULE_KINDS))}"
        )
    if match in ("ip", "cidr") and "%" in value:
        raise UnusableError(f"{where}, {value[:_MOST_SHOWN]!r} has an IPv6 zone. Remove the zone")
    try:
        return AccessRule(action, match, RULE_KINDS[match].parse(value))
    except ValueError as error:
        raise UnusableError(f"{where}, {value[:_MOST_SHOWN]!r} is {error}") from None


def _format_choices(choices: tuple[str, ...]) -> str:
    """Join the choices, as in "a, b or c"."""
    return f"{', '.join(choices[:-1])} or {choices[-1]}"


def parse_secret_name(text: str, namespace: str, inherited: str = "") -> str:
    """Return the Secret that a credential names, as `namespace/name`.

    An invalid name raises an `UnusableError`. So does a Secret of another namespace, unless it is
    the `inherited` one.

    Args:
        text: `name` or `namespace/name`.
        namespace: The namespace of the object with the annotation; empty for any.
        inherited: The Secret that the Gateway of a route names for the same credential.
    """
    if inherited and text in (inherited, inherited.partition("/")[2]):
        return inherited
    written_namespace, slash, name = text.rpartition("/")
    if (
        len(name) > 253
        or not _SECRET.fullmatch(name)
        or (slash and not _SECRET.fullmatch(written_namespace))
    ):
        raise UnusableError(SECRET_NAME)
    if slash and namespace and written_namespace != namespace:
        raise UnusableError(f"a Secret of namespace {namespace}, so copy it there")
    return f"{namespace or written_namespace}/{name}"


def is_private(text: str) -> bool:
    """Say whether a visibility is private."""
    if text.lower() not in ("public", "private"):
        raise UnusableError("public or private")
    return text.lower() == "private"


def parse_health_check_mode(text: str) -> str:
    """Return the mode of a health check."""
    if text.lower() not in ("http", "tcp"):
        raise UnusableError("http or tcp")
    return text.lower()


def parse_status(text: str) -> int:
    """Return the status that a health check expects."""
    if not re.fullmatch(r"[1-5][0-9][0-9]", text):
        raise UnusableError("one HTTP status from 100 to 599")
    return int(text)


def parse_typed_value(text: str, value_type: ValueType) -> Value:
    """Parse the value of an annotation that pic passes on to Pangolin, or raise an error."""
    value = value_type.parse(text)
    if value is None:
        raise UnusableError(value_type.allowed)
    return value


def parse_path(text: str) -> str:
    """Return the path of a health check."""
    if not _PATH.fullmatch(text):
        raise UnusableError("a path that begins with /, without spaces and backticks")
    return text


def parse_replacement(text: str) -> str:
    """Return the replacement of a path, which may name groups of a regular expression."""
    if not _REPLACEMENT.fullmatch(text):
        raise UnusableError("a path without spaces and backticks")
    return text


def parse_rewrite_type(text: str) -> RewriteType:
    """Return the type of a rewrite."""
    for kind in RewriteType:
        if text.lower().replace("-", "") == kind.lower():
            return kind
    raise UnusableError(f"one of {', '.join(RewriteType)}")


def parse_interval(text: str) -> int:
    """Return the seconds between two health checks; a final `s` is allowed."""
    return _parse_number(text.removesuffix("s"), LONGEST_INTERVAL, "a number of seconds")


def parse_port(text: str) -> int:
    """Return a port."""
    return _parse_number(text, 65535, "a port")


def _parse_number(text: str, most: int, expected: str) -> int:
    """Return a whole number from 1 to `most`, or raise an error that asks for `expected`."""
    is_number = len(text) <= _LONGEST_NUMBER and text.isascii() and text.isdecimal()
    if not (is_number and 0 < int(text) <= most):
        raise UnusableError(f"{expected} from 1 to {most}")
    return int(text)
