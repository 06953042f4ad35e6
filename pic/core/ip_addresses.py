"""Spells and judges IP addresses alike on every Python. No I/O.

Even patch releases of Python differ on IPv4-mapped addresses: `str` gives `::ffff:102:304` or
`::ffff:1.2.3.4`, and only some look at the IPv4 part in properties such as `is_loopback`.
"""

from contextlib import suppress
from ipaddress import IPv4Address, IPv4Network, IPv6Address, IPv6Network, ip_address


def format_ip(value: IPv4Address | IPv6Address | IPv4Network | IPv6Network) -> str:
    """Return an address or a network in the spelling that pic stores, sends and compares."""
    address = value.network_address if isinstance(value, IPv6Network) else value
    if not isinstance(address, IPv6Address) or address.ipv4_mapped is None:
        return str(value)
    zone = f"%{address.scope_id}" if address.scope_id else ""
    if isinstance(value, IPv6Network):
        # Pangolin reads a range as hexadecimal groups, and takes `1.2.3.0` for the one group `1`.
        high, low = divmod(int(address.ipv4_mapped), 0x10000)
        return f"::ffff:{high:x}:{low:x}{zone}/{value.prefixlen}"
    # Pangolin compares an address as text, and other programs print it with dots.
    return f"::ffff:{address.ipv4_mapped}{zone}"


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
