"""Tests the lookup of names, with a function in place of the resolver of this machine."""

import socket
import threading
from typing import Any

from pic.core.resolver import resolve


def test_a_missing_name_has_no_address_and_an_unanswered_one_is_absent() -> None:
    errors = {"missing.test.": socket.EAI_NONAME, "failing.test.": socket.EAI_AGAIN}

    def lookup(name: str, port: None, **options: Any) -> Any:
        if name in errors:
            raise socket.gaierror(errors[name], "no")
        return socket.getaddrinfo("192.0.2.1", port, flags=socket.AI_NUMERICHOST, **options)

    answers = resolve(["web.test", "missing.test", "failing.test"], 60, lookup)

    assert answers == {"web.test": {"192.0.2.1"}, "missing.test": set()}


def test_a_lookup_that_hangs_is_left_behind() -> None:
    released = threading.Event()

    def lookup(*_: object, **__: object) -> list[object]:
        released.wait()
        return []

    try:
        assert resolve(["slow.test"], 0, lookup) == {}
    finally:
        released.set()
