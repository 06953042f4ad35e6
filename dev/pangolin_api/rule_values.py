"""Checks the value of a rule as Pangolin does when it stores one."""

import re
from ipaddress import ip_address, ip_network

from dev.pangolin_api.messages import Refusal
from dev.pangolin_api.profiles import V1_22, Version

# ISO 3166-1, and three codes that it does not assign today.
_COUNTRIES = (
    "AD AE AF AG AI AL AM AO AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ "
    "BR BS BT BV BW BY BZ CA CC CD CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM "
    "DO DZ EC EE EG EH ER ES ET FI FJ FK FM FO FR GA GB GD GE GF GG GH GI GL GM GN GP GQ GR GS "
    "GT GU GW GY HK HM HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP KE KG KH KI KM KN "
    "KP KR KW KY KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ "
    "MR MS MT MU MV MW MX MY MZ NA NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM "
    "PN PR PS PT PW PY QA RE RO RS RU RW SA SB SC SD SE SG SH SI SJ SK SL SM SN SO SR SS ST SV "
    "SX SY SZ TC TD TF TG TH TJ TK TL TM TN TO TR TT TV TW TZ UA UG UM US UY UZ VA VC VE VG VI "
    "VN VU WF WS YE YT ZA ZM ZW "
    "AN AP CS"
)
# The continents and their parts, as the United Nations number them in M49.
_REGIONS = (
    "002 005 009 011 013 014 015 017 018 019 021 029 030 034 035 039 053 054 057 061 142 143 145 "
    "150 151 154 155"
)
_SEGMENT = r"([-\w.~!$&'()*+,;#=@:]|%[0-9a-fA-F]{2})+"
_TOKEN = re.compile(r"[-\w!#$%&'*+.^`|~]+", re.ASCII)  # of RFC 9110
_GLOB = re.compile(rf"/|/?{_SEGMENT}(/{_SEGMENT})*/?", re.ASCII)


def check(match: str, value: str, version: Version) -> None:
    """Refuse a value that does not suit its match.

    Raises:
        Refusal: It does not.
    """
    is_lenient = version < V1_22
    verdicts = {
        "CIDR": ("CIDR", "/" in value and _is_address(value)),
        "IP": ("IP", "/" not in value and _is_address(value)),
        "PATH": ("URL glob pattern", _GLOB.fullmatch(value)),
        "REGION": ("region ID", value in _REGIONS.split()),
        "COUNTRY": ("country code", is_lenient or value in {"ALL", *_COUNTRIES.split()}),
        "ASN": ("ASN", is_lenient or re.fullmatch(r"AS\d+|ALL", value.strip().upper())),
        "METHOD": ("HTTP method", _is_method_list(value)),
    }
    what, is_valid = verdicts.get(match.removesuffix("_IS_NOT"), (match, True))
    if not is_valid:
        raise Refusal(400, f"Invalid {what} provided")


def _is_method_list(value: str) -> bool:
    methods = [it.strip() for it in value.split(",") if it.strip()]
    return bool(methods) and all(map(_TOKEN.fullmatch, methods))


def _is_address(value: str) -> bool:
    try:
        ip_address(value.partition("/")[0])
        ip_network(value, strict=False)
    except ValueError:
        return False
    return True
