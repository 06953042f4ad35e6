"""Chooses the proxy for an API server as Go does, and speaks SOCKS 5 (RFC 1928 and 1929)."""

import socket
from collections.abc import Mapping
from ipaddress import IPv4Address, IPv6Address, ip_address, ip_network
from urllib.parse import SplitResult, unquote_to_bytes, urlsplit

from pic.core.ip_addresses import unmap_ip

SCHEMES = ("http", "https", "socks5")  # of `proxy-url`


def choose_proxy(server: str, environment: Mapping[str, str]) -> str:
    """Return the URL of the proxy that the variables name for a server; empty for none.

    Raises:
        ValueError: The URL of the server is malformed.
    """

    def get_variable(name: str) -> str:
        return environment.get(name) or environment.get(name.lower()) or ""

    url = urlsplit(server)
    port = url.port or (443 if url.scheme == "https" else 80)
    proxy = get_variable(f"{url.scheme.upper()}_PROXY")
    patterns = [pattern.strip() for pattern in get_variable("NO_PROXY").lower().split(",")]
    if (
        not proxy
        or is_local(server)
        or any(_covers(pattern, url.hostname or "", port) for pattern in patterns)
    ):
        return ""
    return proxy if "://" in proxy else f"http://{proxy}"


def is_local(server: str) -> bool:
    """Say whether a URL names this machine."""
    host = urlsplit(server).hostname or ""
    address = parse_ip(host)
    return unmap_ip(address).is_loopback if address else host == "localhost"


def parse_ip(host: str) -> IPv4Address | IPv6Address | None:
    """Return the IP address that a host is written as; None if the host is a name."""
    try:
        return ip_address(host)
    except ValueError:
        return None


def _covers(pattern: str, host: str, port: int) -> bool:
    """Say whether an entry of NO_PROXY covers a server: `*`, a network, or a domain."""
    if pattern == "*":
        return True
    name = pattern if parse_ip(pattern) else pattern.removesuffix(f":{port}").strip("[]")
    if address := parse_ip(host):
        try:
            return address in ip_network(name, strict=False)
        except ValueError:
            return False
    # With a dot in front, it covers only the hosts below the domain.
    if name.startswith((".", "*.")):
        return host.endswith(name.removeprefix("*"))
    return bool(name) and f".{host}".endswith(f".{name}")


def open_socks_tunnel(link: socket.socket, proxy: SplitResult, host: str, port: int) -> None:
    """Let the SOCKS proxy at the other end of a socket connect it to a host, which it resolves.

    Raises:
        OSError: The proxy refuses, or is none.
    """
    user = unquote_to_bytes(proxy.username or "")
    password = unquote_to_bytes(proxy.password or "")
    address = parse_ip(host)
    name = host.encode()
    if max(map(len, (user, password, name))) > 255:
        raise OSError("a name or the password is too long for a SOCKS proxy")
    link.sendall(b"\5\2\0\2" if user else b"\5\1\0")
    method = _receive_bytes(link, 2)
    if method == b"\5\2" and user:
        link.sendall(b"\1" + _prefix_with_length(user) + _prefix_with_length(password))
        if _receive_bytes(link, 2)[1]:
            raise OSError("the SOCKS proxy rejects the user or the password")
    elif method != b"\5\0":
        raise OSError("the proxy asks for a login, or does not speak SOCKS 5")
    destination = b"\3" + _prefix_with_length(name)
    if address:
        destination = (b"\1" if address.version == 4 else b"\4") + address.packed
    link.sendall(b"\5\1\0" + destination + port.to_bytes(2))
    _, reply, _, kind = _receive_bytes(link, 4)
    if reply:
        raise OSError(f"the SOCKS proxy cannot connect to the server (reply {reply})")
    # The address and the port that the proxy has bound follow.
    _receive_bytes(link, ({1: 4, 4: 16}.get(kind) or _receive_bytes(link, 1)[0]) + 2)


def _prefix_with_length(value: bytes) -> bytes:
    return bytes([len(value)]) + value


def _receive_bytes(link: socket.socket, count: int) -> bytes:
    data = b""
    while len(data) < count:
        part = link.recv(count - len(data))
        if not part:
            raise OSError("the SOCKS proxy has closed the connection")
        data += part
    return data
