"""Keeps the calls between the program and the engine away from a proxy.

Python's gRPC sends even the calls to 127.0.0.1 to the proxy of the environment.
"""

from collections.abc import Mapping

ADDRESS = "127.0.0.1"
# gRPC reads these in lower case only, and of each group the first that is set.
_PROXIES = ("grpc_proxy", "https_proxy", "http_proxy")
_OWN = "no_grpc_proxy"
_GENERAL = "no_proxy"


def build_proxy_exemption(environment: Mapping[str, str]) -> dict[str, str]:
    """Return the variable that exempts the engine, and that nothing but gRPC reads."""
    if not find_proxy_variable(environment):
        return {}
    return {_OWN: ",".join([*_list_exempt_hosts(environment), ADDRESS])}


def find_proxy_variable(environment: Mapping[str, str]) -> str:
    """Return the variable whose proxy would get the calls to the engine; empty if none would."""
    if not {ADDRESS, "127.0.0.0/8"}.isdisjoint(_list_exempt_hosts(environment)):
        return ""
    return next(filter(environment.get, _PROXIES), "")


def _list_exempt_hosts(environment: Mapping[str, str]) -> list[str]:
    listed = environment.get(_OWN, environment.get(_GENERAL, ""))
    return [host.strip() for host in listed.split(",") if host.strip()]
