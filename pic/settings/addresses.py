"""Reads the entries of `pic:addressPolicy`, and the addresses that they allow. No I/O."""

from ipaddress import IPv4Address

from pic.model import names
from pic.settings.readers import InvalidValueError, parse_text

_HIGHEST_PORT = 65535


def is_ipv4(text: str) -> bool:
    """Say whether a text is an IPv4 address in its usual form, without leading zeros."""
    try:
        IPv4Address(text)
    except ValueError:
        return False
    return True


def normalise(address: str) -> str:
    """Return an IPv4 address unchanged, and a host name in its normal form.

    Raises:
        UnusableHostError: It is neither.
    """
    if is_ipv4(address):
        return address
    return names.normalise_host(address)


def parse_entry(value: object) -> str:
    """Read an entry such as `192.168.1.20:80` or `nas.lan:5000`."""
    address, _, port = parse_text(value).rpartition(":")
    if not (port.isascii() and port.isdigit() and len(port) <= len(str(_HIGHEST_PORT))):
        raise InvalidValueError
    if not 1 <= int(port) <= _HIGHEST_PORT:
        raise InvalidValueError
    try:
        return f"{normalise(address)}:{int(port)}"
    except names.UnusableHostError as error:
        raise InvalidValueError from error
