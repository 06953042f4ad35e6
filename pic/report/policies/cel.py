"""Writes the parts of CEL expressions that an admission policy needs, and their RE2 patterns.

CEL is the language of Kubernetes' ValidatingAdmissionPolicies. `matches` searches for its pattern,
so each pattern here says where the text begins and ends. The API server compiles patterns with RE2.
"""

import re
from collections.abc import Iterable

_LABEL = r"[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?"
_OCTET = r"(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])"

# The name in a text, without its trailing dot.
NAME = r"[A-Za-z0-9-]+(?:\.[A-Za-z0-9-]+)*"
LABELS = rf"{_LABEL}(?:\.{_LABEL})*"
DOMAIN = rf"{_LABEL}(?:\.{_LABEL})+\.?"
IPV4 = rf"{_OCTET}(?:\.{_OCTET}){{3}}"
# IDNA decides about these names, which no pattern can do.
BEYOND_ASCII = r"[^\x00-\x7f]|[xX][nN]--"
# A name whose last label has only digits counts as an address (WHATWG URL).
LIKE_ADDRESS = r"(?:^|\.)[0-9]+\.?$"


def quote(value: str) -> str:
    """Return a CEL literal of a text."""
    escaped = value.replace("\\", "\\\\").replace("'", "\\'").replace("\n", "\\n")
    return f"'{escaped}'"


def format_list(values: Iterable[str]) -> str:
    """Return a CEL list of texts."""
    return f"[{', '.join(map(quote, values))}]"


def format_full_match(pattern: str) -> str:
    """Return a CEL literal of a pattern that has to match a whole text."""
    return quote(f"^(?:{pattern})$")


def format_globs(patterns: Iterable[str]) -> str:
    """Return a CEL literal of a pattern that matches like any of some `fnmatch` patterns.

    Args:
        patterns: They have no special characters but `*` and `?`, as `pic.settings` reads them.
    """
    either = "|".join(
        re.escape(pattern).replace(r"\*", ".*").replace(r"\?", ".") for pattern in patterns
    )
    return quote(f"(?s)^(?:{either})$")
