"""Spells IP addresses as pic stores, sends and compares them. No I/O."""

from contextlib import suppress
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address


def format_ip(value: IPv4Address | IPv6Address | IPv4Network | IPv6Network) -> str:
    """Return an address or a network in the spelling that pic stores, sends and compares."""
    if not isinstance(value, IPv6Network) or value.network_address.ipv4_mapped is None:
        return str(value)
    # Pangolin reads a range as hexadecimal groups, and takes `1.2.3.0` for the one group `1`.
    address = value.network_address
    high, low = divmod(int(address) & 0xFFFFFFFF, 0x10000)
    zone = f"%{address.scope_id}" if address.scope_id else ""
    return f"::ffff:{high:x}:{low:x}{zone}/{value.prefixlen}"


def normalise_ip(text: str) -> str:
    """Return an address as `format_ip` spells it. A text that is no address stays."""
    # An IPv4 address has only one spelling, so most records need no parsing.
    if ":" in text:
        with suppress(ValueError):
            return format_ip(ip_address(text))
    return text


def unmap_ip(address: IPv4Address | IPv6Address) -> IPv4Address | IPv6Address:
    """Return the address that a client connects to: `127.0.0.1` for `::ffff:127.0.0.1`."""
    if isinstance(address, IPv6Address) and address.ipv4_mapped is not None:
        return address.ipv4_mapped
    return address
