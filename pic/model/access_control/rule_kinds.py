"""Has the one table of the kinds of access rule, such as `cidr` or `path`. No I/O.

To add a kind, add a row here and its parser to `rule_values`. The annotation, the guard, the
reports and the check of Pangolin's version all follow the row.
"""

from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum, auto

from pic.core.ip_addresses import normalise_ip
from pic.model.access_control import rule_values


class Trait(Enum):
    """The property of a visitor that a rule tests.

    ADDRESS: The visitor's address. Nothing else keeps strangers out.
    ORIGIN: A country, a region or a provider's network, each of which is full of strangers.
    REQUEST: Something that any visitor can choose, such as the path.
    """

    ADDRESS = auto()
    ORIGIN = auto()
    REQUEST = auto()


@dataclass(frozen=True, slots=True)
class RuleKind:
    """A kind of access rule, such as `cidr` or `path`.

    Attributes:
        pangolin_name: Its name in Pangolin's API, such as `COUNTRY_IS_NOT`.
        parse: Reads a value from an annotation, or raises a ValueError.
        normal: Gives one spelling to all values that mean the same.
        phrase: The text between "requests" and the value in a report, such as "from country".
        first_version: The first Pangolin that has it; empty if every supported one does.
        looks_at: Decides whether such a rule can tell known visitors from strangers.
        fits_everyone: Says whether a normal value fits about every visitor from the internet.
    """

    pangolin_name: str
    parse: Callable[[str], str]
    normal: Callable[[str], str]
    phrase: str
    first_version: str
    looks_at: Trait
    fits_everyone: Callable[[str], bool]

    @property
    def name(self) -> str:
        """Its name in an annotation, such as `country-is-not`."""
        return self.pangolin_name.lower().replace("_", "-")


_ROWS = (
    RuleKind(
        pangolin_name="CIDR",
        parse=rule_values.parse_cidr,
        normal=rule_values.normalise_cidr,
        phrase="from",
        first_version="",
        looks_at=Trait.ADDRESS,
        fits_everyone=lambda value: value in ("0.0.0.0/0", "::/0"),
    ),
    RuleKind(
        pangolin_name="IP",
        parse=rule_values.parse_ip,
        normal=normalise_ip,
        phrase="from",
        first_version="",
        looks_at=Trait.ADDRESS,
        fits_everyone=lambda _value: False,
    ),
    RuleKind(
        pangolin_name="PATH",
        parse=rule_values.parse_path,
        normal=rule_values.normalise_path,
        phrase="for",
        first_version="",
        looks_at=Trait.REQUEST,
        fits_everyone=rule_values.is_every_path,
    ),
    RuleKind(
        pangolin_name="COUNTRY",
        parse=rule_values.parse_country,
        normal=rule_values.normalise_code,
        phrase="from country",
        first_version="",
        looks_at=Trait.ORIGIN,
        fits_everyone=lambda value: value == "ALL",
    ),
    RuleKind(
        pangolin_name="COUNTRY_IS_NOT",
        parse=rule_values.parse_country,
        normal=rule_values.normalise_code,
        phrase="from outside",
        first_version="1.20",
        looks_at=Trait.ORIGIN,
        # Nobody is outside all countries.
        fits_everyone=lambda value: value != "ALL",
    ),
    RuleKind(
        pangolin_name="REGION",
        parse=rule_values.parse_region,
        normal=rule_values.normalise_code,
        phrase="from region",
        first_version="",
        looks_at=Trait.ORIGIN,
        fits_everyone=lambda _value: False,
    ),
    RuleKind(
        pangolin_name="ASN",
        parse=rule_values.parse_asn,
        normal=rule_values.normalise_asn,
        phrase="from asn",
        first_version="",
        looks_at=Trait.ORIGIN,
        fits_everyone=lambda value: value == "ALL",
    ),
    RuleKind(
        pangolin_name="METHOD",
        parse=rule_values.parse_methods,
        normal=rule_values.normalise_methods,
        phrase="with the method",
        first_version="1.24",
        looks_at=Trait.REQUEST,
        # Every visitor opens a page with GET.
        fits_everyone=lambda value: "GET" in value.split(","),
    ),
)
RULE_KINDS = {kind.name: kind for kind in _ROWS}
# The kinds that pic has to look up in Pangolin's description of its API before it uses them.
NEWER_KINDS = tuple(kind for kind in _ROWS if kind.first_version)
