"""Drives an installed Chromium, for tests and measurements of pages.

Debian's packages chromium and chromium-driver provide both programs. The driver speaks the protocol
of W3C WebDriver, and a few requests of it are enough here, so no library is needed.
"""

import base64
import contextlib
import http.client
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

from dev.harness.workspace import SUPERVISOR
from dev.toolchain.context import Context

PROGRAMS = {"driver": ("chromedriver",), "browser": ("chromium", "chromium-browser")}
_STARTED = re.compile(r"started successfully on port (\d+)")
_SECONDS = 60.0
# Tests run as root in containers, where Chromium has no sandbox of its own.
_FLAGS = (
    *("--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage"),
    # Letters without coloured edges suit every screen, and make a screenshot smaller.
    "--disable-lcd-text",
)


class BrowserError(Exception):
    """The browser cannot be started, or does not do what it was asked to."""


def missing() -> str:
    """Return why no browser can be used; empty if one can."""
    context = Context()
    absent = [names[0] for names in PROGRAMS.values() if not any(map(context.which, names))]
    install = "apt-get install chromium chromium-driver"
    return f"{' and '.join(absent)} not found: {install}" if absent else ""


@dataclass(frozen=True)
class Browser:
    """One window of a browser.

    Attributes:
        port: Where its driver listens.
        session: The path of its session there.
    """

    port: int
    session: str

    def open(self, file: Path) -> None:
        """Open a file as a page."""
        self._post("/url", {"url": file.absolute().as_uri()})

    def run(self, script: str, *arguments: object) -> object:
        """Run a script in the page and return what it returns; a promise is waited for."""
        return self._post("/execute/sync", {"script": script, "args": arguments})

    def size(self, width: int, height: int = 900) -> None:
        """Set the size of the page in pixels."""
        self.command(
            "Emulation.setDeviceMetricsOverride",
            {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False},
        )

    def colours(self, scheme: str) -> None:
        """Prefer `light` or `dark` colours."""
        features = [{"name": "prefers-color-scheme", "value": scheme}]
        self.command("Emulation.setEmulatedMedia", {"features": features})

    def scripts(self, *, on: bool) -> None:
        """Let the pages that are opened next run their scripts, or not."""
        self.command("Emulation.setScriptExecutionDisabled", {"value": not on})

    def press(self, *keys: str) -> None:
        """Press keys, one after the other; WebDriver names those without a character."""
        presses = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self._post("/actions", {"actions": [{"type": "key", "id": "keys", "actions": presses}]})

    def screenshot(self, file: Path) -> None:
        """Write a picture of the window as PNG."""
        file.write_bytes(base64.b64decode(str(self._call("GET", f"{self.session}/screenshot"))))

    def command(self, name: str, parameters: Mapping[str, object]) -> object:
        """Send a command of Chromium's own protocol."""
        return self._post("/goog/cdp/execute", {"cmd": name, "params": parameters})

    def _post(self, path: str, body: Mapping[str, object]) -> object:
        return self._call("POST", f"{self.session}{path}", body)

    def _call(self, method: str, path: str, body: Mapping[str, object] | None = None) -> object:
        return _call(self.port, method, path, body)


def _call(port: int, method: str, path: str, body: Mapping[str, object] | None = None) -> object:
    """Send one request of WebDriver and return its value.

    Raises:
        BrowserError: The driver answers with an error.
    """
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=_SECONDS)
    with contextlib.closing(connection):
        connection.request(method, path, None if body is None else json.dumps(body))
        answer = connection.getresponse()
        value = json.loads(answer.read())["value"]
    if answer.status != http.client.OK:
        raise BrowserError(f"{path}: {value['message'].splitlines()[0]}")
    return value


@contextlib.contextmanager
def browser() -> Iterator[Browser]:
    """Start a browser, and end it with the block.

    Raises:
        BrowserError: It cannot be started.
    """
    if reason := missing():
        raise BrowserError(reason)
    with tempfile.TemporaryDirectory(prefix="pic-browser-") as profile, _driver() as port:
        options = {"binary": _program("browser"), "args": [*_FLAGS, f"--user-data-dir={profile}"]}
        wanted = {"capabilities": {"alwaysMatch": {"goog:chromeOptions": options}}}
        session = _call(port, "POST", "/session", wanted)
        window = Browser(port, f"/session/{_field(session, 'sessionId')}")
        try:
            yield window
        finally:
            _call(port, "DELETE", window.session)


def _program(kind: str) -> str:
    return next(str(path) for name in PROGRAMS[kind] if (path := Context().which(name)))


def _field(value: object, name: str) -> str:
    if not isinstance(value, dict):
        raise BrowserError(f"the driver answers without {name}")
    return str(value[name])


@contextlib.contextmanager
def _driver() -> Iterator[int]:
    """Start the driver and yield its port."""
    # The supervisor also ends the browser, even if this process is killed.
    supervised = [sys.executable, "-I", "-S", str(SUPERVISOR), str(os.getpid())]
    process = subprocess.Popen(
        [*supervised, _program("driver"), "--port=0"],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    try:
        yield _port(process)
    finally:
        process.terminate()
        process.communicate()


def _port(process: subprocess.Popen[str]) -> int:
    lines: list[str] = []
    for line in process.stdout or ():
        lines.append(line)
        if match := _STARTED.search(line):
            return int(match[1])
    raise BrowserError(f"the driver did not start: {''.join(lines)}")
