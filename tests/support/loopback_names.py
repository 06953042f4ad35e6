"""Gives servers on the loopback interface the public names that some behaviour depends on."""

import socket

import pytest


def resolve_all(monkeypatch: pytest.MonkeyPatch) -> None:
    """Let every name lead to 127.0.0.1 in this process. No resolver can be passed in."""
    real = socket.getaddrinfo
    monkeypatch.setattr(socket, "getaddrinfo", lambda _, *more: real("127.0.0.1", *more))


def named(url: str, name: str) -> str:
    return url.replace("127.0.0.1", name)
