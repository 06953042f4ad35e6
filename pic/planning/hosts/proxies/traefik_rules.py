"""Reads the `match` of an IngressRoute, in the syntax of Traefik 2 or 3.

Where pic cannot tell whether a rule fits a request, it assumes that the rule does.
"""

import re
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import lru_cache

lazy import re2

from pic.model.proxies import ADDRESS_HEADER, MatchKind, PathMatch

_AND = "&&"
_OR = "||"
_NOT = "!"
_UNREADABLE = "unreadable"
_HOST_MATCHERS = ("host", "hostheader")
_HEADER_MATCHERS = ("header", "headers", "headerregexp", "headersregexp")
_MATCHERS_WITH_VALUES = (*_HEADER_MATCHERS, "query", "queryregexp")
_PATH_MATCHERS = {
    "path": MatchKind.EXACT,
    "pathprefix": MatchKind.PREFIX,
    "pathregexp": MatchKind.EXPRESSION,
}
_MATCHERS = frozenset(
    {
        *_HOST_MATCHERS,
        *_PATH_MATCHERS,
        *_MATCHERS_WITH_VALUES,
        "hostregexp",
        "method",
        "clientip",
        _UNREADABLE,
    }
)
_TOKEN = re.compile(r'`[^`]*`|"(?:[^"\\`]|\\\\)*"|\w+|&&|\|\||\S')
_NAMED_HOST = re.compile(r"""\bhost\(\s*[`"']?([\w.*-]+)(?![\w.*-]|[`"']?\s*,)""", re.IGNORECASE)
_MAX_DEPTH = 30
_EVERY_PATH = (PathMatch(MatchKind.PREFIX, "/"),)


@dataclass(frozen=True, slots=True)
class Term:
    """A matcher with its arguments, or an operator with its operands."""

    name: str
    arguments: tuple[str, ...] = ()
    operands: tuple[Term, ...] = ()

    def walk_matchers(self) -> Iterator[Term]:
        """Yield the matchers in this term, at any depth."""
        if not self.operands:
            yield self
        for operand in self.operands:
            yield from operand.walk_matchers()


@lru_cache(maxsize=256)
def parse(text: str) -> Term:
    """Parse a rule. If that fails, return an unreadable term with the hosts that the text names."""
    # The empty token marks the end of the text.
    tokens = deque([*_TOKEN.findall(text), ""])
    try:
        term = _parse_operation(tokens, _OR, 0)
        _expect_token(tokens, "")
    except ValueError, IndexError:
        return _make_unreadable_term(text)
    return term


def _parse_operation(tokens: deque[str], operator: str, depth: int) -> Term:
    """Consume operands that `operator` joins, and return their term. `&&` binds before `||`."""
    operands = []
    while True:
        if operator == _OR:
            operands.append(_parse_operation(tokens, _AND, depth))
        else:
            operands.append(_parse_operand(tokens, depth))
        if tokens[0] != operator:
            break
        tokens.popleft()
    return operands[0] if len(operands) == 1 else Term(operator, operands=tuple(operands))


def _parse_operand(tokens: deque[str], depth: int) -> Term:
    """Consume one matcher, negation or term in parentheses. Raise ValueError at a fault."""
    token = tokens.popleft().lower()
    if depth > _MAX_DEPTH:
        raise ValueError(token)
    if token == _NOT:
        return Term(_NOT, operands=(_parse_operand(tokens, depth + 1),))
    if token == "(":  # noqa: S105 - a token of the syntax
        term = _parse_operation(tokens, _OR, depth + 1)
        _expect_token(tokens, ")")
        return term
    if token not in _MATCHERS:
        raise ValueError(token)
    _expect_token(tokens, "(")
    arguments = [_parse_string(tokens.popleft())]
    while tokens[0] == ",":
        tokens.popleft()
        arguments.append(_parse_string(tokens.popleft()))
    _expect_token(tokens, ")")
    return Term(token, tuple(arguments))


def _parse_string(token: str) -> str:
    """Return the text of a quoted token. Raise ValueError for any other token.

    Text in backticks is literal. In double quotes, a doubled backslash stands for one.
    """
    if len(token) < 2 or token[0] not in '`"':
        raise ValueError(token)
    return token[1:-1] if token[0] == "`" else token[1:-1].replace("\\\\", "\\")


def _expect_token(tokens: deque[str], wanted: str) -> None:
    """Consume the next token. Raise ValueError unless it is `wanted`."""
    if tokens.popleft() != wanted:
        raise ValueError(wanted)


def _make_unreadable_term(text: str) -> Term:
    """Return a placeholder term for a rule that pic cannot parse.

    The placeholder may match any request. It is limited to the hosts in the text if every `||`
    alternative has a `Host(…)`, and none of those may be negated.
    """
    placeholder = Term(_UNREADABLE, ("",))
    named = [_NAMED_HOST.findall(alternative) for alternative in text.split(_OR)]
    if not all(named) or re.search(r"!\s*(\(|host)", text, re.IGNORECASE):
        return placeholder
    host_matcher = Term("host", tuple(host for part in named for host in part))
    return Term(_AND, operands=(host_matcher, placeholder))


def redact_rule(text: str) -> str:
    """Return a rule that means the same to pic, without the values of headers and queries."""
    return _format_redacted_term(parse(text))


def _format_redacted_term(term: Term) -> str:
    """Return a term as the text of a rule, without the values of headers and queries."""
    if not term.operands:
        arguments = term.arguments
        if term.name in _MATCHERS_WITH_VALUES:
            # Blank all arguments. Only a header like `X-Real-IP` keeps its name, so that pic still
            # sees that the rule tests the client's address.
            arguments = arguments[:1] if _is_address_test(term) else ("",)
        return f"{term.name}(`{'`, `'.join(arguments)}`)"
    parts = []
    for operand in term.operands:
        needs_parentheses = operand.name in (_OR, _AND) and (term.name, operand.name) != (_OR, _AND)
        parts.append(
            f"({_format_redacted_term(operand)})"
            if needs_parentheses
            else _format_redacted_term(operand)
        )
    return f"!{parts[0]}" if term.name == _NOT else f" {term.name} ".join(parts)


def is_readable(term: Term) -> bool:
    """Say whether pic could parse a rule."""
    return all(matcher.name != _UNREADABLE for matcher in term.walk_matchers())


def checks_address(term: Term) -> bool:
    """Say whether a rule tests the client's address."""
    return any(map(_is_address_test, term.walk_matchers()))


def _is_address_test(matcher: Term) -> bool:
    """Say whether a matcher tests the client's address, by `ClientIP` or by a header with it."""
    if matcher.name in _HEADER_MATCHERS:
        return bool(ADDRESS_HEADER.fullmatch(matcher.arguments[0]))
    return matcher.name == "clientip"


def find_hosts(term: Term) -> frozenset[str] | None:
    """Return the only hosts that a rule can match; None if it may match others too.

    For ``Host(`a.com`) && Path(`/x`)``, that is `a.com`.
    """
    if term.name in _HOST_MATCHERS and not any("*" in host for host in term.arguments):
        return frozenset(host.lower().rstrip(".") for host in term.arguments)
    # For `&&`, one confined operand confines the rule. For `||`, all must be confined.
    confined = [
        operand_hosts
        for operand_hosts in map(find_hosts, term.operands)
        if operand_hosts is not None
    ]
    if term.name == _AND and confined:
        return confined[0]
    if term.name == _OR and len(confined) == len(term.operands):
        return frozenset[str]().union(*confined)
    return None


def find_paths(term: Term, host: str) -> tuple[PathMatch, ...]:
    """Return the paths of a host that a rule can fit; none if it cannot fit the host.

    For `||`, these are the paths of all operands. For `&&`, they are those of the first operand
    that limits the path, which may be more than really fit.
    """
    if term.name in _PATH_MATCHERS:
        # Traefik 2 writes an expression in braces.
        kind = _PATH_MATCHERS[term.name]
        return tuple(
            PathMatch(MatchKind.EXPRESSION if "{" in path else kind, path)
            for path in term.arguments
        )
    if term.name not in (_AND, _OR):
        return _EVERY_PATH if _may_fit(term, host) else ()
    parts = [find_paths(operand, host) for operand in term.operands]
    if term.name == _OR:
        return tuple(dict.fromkeys(match for part in parts for match in part))
    if not all(parts):
        return ()
    return next((part for part in parts if part != _EVERY_PATH), _EVERY_PATH)


def _may_fit(term: Term, host: str) -> bool:
    """Say whether a matcher, or a negated one, may accept a request for a host.

    Only tests of the host can say no. Any other matcher, such as a header, may fit.
    """
    if term.name in _HOST_MATCHERS:
        return any(fnmatchcase(host, pattern.lower().rstrip(".")) for pattern in term.arguments)
    if term.name == "hostregexp":
        return any(_may_match(expression, host) for expression in term.arguments)
    if term.name == _NOT and term.operands[0].name in _HOST_MATCHERS:
        return host not in (find_hosts(term.operands[0]) or ())
    return True


def _may_match(expression: str, host: str) -> bool:
    """Say whether a `HostRegexp` may match a host. An invalid expression counts as a match."""
    # Traefik 2 writes variables such as `{name:[a-z]+}`, which count as `*` here. The braces of the
    # escapes `\p{…}` and `\x{…}` are no variables.
    if re.search(r"(?<!\\[pPx])\{[A-Za-z_]", expression):
        return fnmatchcase(host, re.sub(r"\{.*\}", "*", expression).lower())
    # RE2 has the syntax of Go, and no expression of a tenant can make it slow.
    options = re2.Options()
    options.log_errors = False
    options.case_sensitive = False
    try:
        return re2.search(expression, host, options) is not None
    except re2.error, UnicodeError:
        return True
