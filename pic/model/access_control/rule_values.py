"""Parses and normalises the values of access rules, for the table in `rule_kinds`. No I/O.

A parser reads a value from an annotation. It is as strict as Pangolin, and stricter where a value
is probably a mistake. It raises a ValueError whose text completes "VALUE is …".

A normaliser takes any value, also one from Pangolin's dashboard, and never raises.
"""

import re
from contextlib import suppress
from ipaddress import ip_address, ip_network

from pic.core.ip_addresses import format_ip

_ISO_3166 = """
    AD AE AF AG AI AL AM AO AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ BR
    BS BT BV BW BY BZ CA CC CD CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO DZ
    EC EE EG EH ER ES ET FI FJ FK FM FO FR GA GB GD GE GF GG GH GI GL GM GN GP GQ GR GS GT GU GW
    GY HK HM HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP KE KG KH KI KM KN KP KR KW KY
    KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ MR MS MT MU MV
    MW MX MY MZ NA NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PN PR PS PT PW PY
    QA RE RO RS RU RW SA SB SC SD SE SG SH SI SJ SK SL SM SN SO SR SS ST SV SX SY SZ TC TD TF TG
    TH TJ TK TL TM TN TO TR TT TV TW TZ UA UG UM US UY UZ VA VC VE VG VI VN VU WF WS YE YT ZA ZM
    ZW
"""
# Beyond the standard, Pangolin knows two withdrawn codes, Asia/Pacific, and all countries.
COUNTRIES = frozenset({*_ISO_3166.split(), "AN", "CS", "AP", "ALL"})
# The continents and their parts, as the United Nations number them.
_M49 = """
    002 005 009 011 013 014 015 017 018 019 021 029 030 034 035 039 053 054 057 061 142 143 145 150
    151 154 155
"""
# The methods of HTTP, of WebDAV and its extensions, and of caches. Pangolin takes any name, so a
# misspelt method would be accepted, and its `deny` would refuse nothing.
_METHODS = """
    GET HEAD POST PUT PATCH DELETE OPTIONS TRACE CONNECT QUERY
    PROPFIND PROPPATCH MKCOL COPY MOVE LOCK UNLOCK REPORT SEARCH ACL MKCALENDAR PURGE
"""
_GLOB = re.compile(r"(?!.*//)([-\w.~/*&=+!$'(),;:@#]|%[0-9A-Fa-f]{2})+", re.ASCII)
_ASN = re.compile(r"ALL|(AS)?0*[1-9][0-9]*")

# A shorter prefix is more likely a typo, such as /2 for /24.
_SHORTEST_USUAL_PREFIX = 8


def parse_cidr(value: str) -> str:
    """Return an address range in normal form."""
    if "/" not in value:
        raise ValueError("not an address range. Use ip, or add a prefix length such as /32")
    try:
        return format_ip(ip_network(value))
    except ValueError:
        pass
    try:
        enclosing_range = ip_network(value, strict=False)
    except ValueError:
        raise ValueError("not an address range, such as 10.0.0.0/8 or 2001:db8::/32") from None
    # The range around such an address is the whole internet, which is no safe thing to propose.
    if enclosing_range.prefixlen == 0:
        raise ValueError(
            "an address with the prefix length /0, which means everyone. Write the prefix length"
            " of your network"
        )
    if enclosing_range.prefixlen < _SHORTEST_USUAL_PREFIX:
        raise ValueError("an address inside a vast range. Check its prefix length")
    raise ValueError(f"an address inside a range. Write {format_ip(enclosing_range)}")


def normalise_cidr(value: str) -> str:
    """Return an address range without host bits. A value that cannot be read stays."""
    with suppress(ValueError):
        return format_ip(ip_network(value, strict=False))
    return value


def parse_ip(value: str) -> str:
    """Return an IP address in normal form."""
    try:
        return format_ip(ip_address(value))
    except ValueError:
        raise ValueError("not an IP address, such as 192.0.2.7") from None


def strip_punctuation(path: str) -> str:
    """Return a path from an annotation without a final comma, and without quotes around it."""
    bare = path.rstrip(",")
    if bare.startswith("'") and bare.endswith("'"):
        bare = bare[1:-1].rstrip(",")
    # An empty path would be refused, and so block a host that has been deployed with this rule.
    return bare or path


def parse_path(value: str) -> str:
    """Return the path of a rule, with a slash at its start."""
    if not _GLOB.fullmatch(value):
        raise ValueError(
            "not a valid path. A path may have * as a wildcard, and contains neither ? nor //"
        )
    # Not even the register should change if someone adds the first slash.
    return f"/{value.removeprefix('/')}"


def normalise_path(value: str) -> str:
    """Return a path with a slash at its start only. Pangolin compares just the segments."""
    return f"/{value.removeprefix('/').removesuffix('/')}"


def is_every_path(value: str) -> bool:
    """Say whether a path has only wildcards, as `/*` does."""
    return set(filter(None, value.split("/"))) == {"*"}


def normalise_code(value: str) -> str:
    """Return the code of a country or a region in upper case."""
    return value.strip().upper()


def parse_country(value: str) -> str:
    """Return a country code, or ALL, in upper case."""
    if value.upper() not in COUNTRIES:
        raise ValueError("not a country code. Write an ISO 3166 code such as DE or GB, or ALL")
    return value.upper()


def parse_region(value: str) -> str:
    """Return the number of a region."""
    if value not in _M49.split():
        raise ValueError("not a region. Write its UN M49 code, such as 150 for Europe")
    return value


def parse_asn(value: str) -> str:
    """Return an autonomous system number such as AS64500."""
    if not _ASN.fullmatch(value.upper()):
        raise ValueError("not an autonomous system number. Write a number such as AS64500, or ALL")
    return normalise_asn(value)


def normalise_asn(value: str) -> str:
    """Return an autonomous system number with `AS` and without leading zeros. AS0 means ALL."""
    number = normalise_code(value).removeprefix("AS").lstrip("0")
    if not number or normalise_code(value) == "ALL":
        return "ALL"
    return f"AS{number}"


def parse_methods(value: str) -> str:
    """Return a list of HTTP methods in normal form."""
    methods = normalise_methods(value)
    if not set(methods.split(",")).issubset(_METHODS.split()):
        raise ValueError("not a list of HTTP methods. Write one such as POST, or POST,PUT,DELETE")
    return methods


def normalise_methods(value: str) -> str:
    """Return a list of HTTP methods in upper case, sorted, and with nothing but commas between."""
    methods = {method.strip().upper() for method in value.split(",")}
    return ",".join(sorted(methods - {""}))
