"""Records what a real Pangolin answers to the script, and replays that against the simulator.

python -m dev.pangolin_api.recording FILE

The first word of the file's name chooses the script, as in `kinds-1.29.1.jsonl`.
It asks the Pangolin of PANGOLIN_TEST_URL through the relay, so names and ids are those of the
simulator. A recording has one exchange a line.
"""

import argparse
import json
import os
import re
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

from dev.pangolin_api import extras_script, script
from dev.pangolin_api.kinds import script as kinds
from dev.pangolin_api.messages import MOUNT, Answer, Request, Row
from dev.pangolin_api.outline import outline
from dev.pangolin_api.profiles import V1_29, Version
from dev.pangolin_api.real import Real
from dev.pangolin_api.relay import Relay
from dev.pangolin_api.server import ORG, Pangolin

SCRIPTS = {"pangolin": script.run, "kinds": kinds.run, "extras": extras_script.run}
EMAIL, ROLE = "ann@example.com", "Devs"
# Secrets, random values, and ids that the relay does not translate: only their type is kept.
_RANDOM = re.compile(
    "resourceGuid|authToken|internalPort|(defaultR|r)esourcePolicyId|whiteListId|targetHealthCheckId"
    "|accessToken(Id)?|tokenHash|createdAt|expiresAt|resourceNiceId|networkId|aliasAddress"
)
# These tell how one installation is set up, and may be null in another.
_LOCAL = re.compile(
    "description|orgName|pubKey|subnet|address|megabytes.*|newt.*|(remoteE|e)xitNode.*|dateCreated"
    "|certResolver|preferWildcardCert|emailVerified|isOwner|twoFactorEnabled|ssh.*"
    "|resourceCount|siteAddresses|agent|agentVersion|orgCount|sharedWithOrgs"
)


def exchange(
    answer: Callable[[Request], Answer], own_key: str, sent: Row, prefix: str = "/v1"
) -> Row:
    """Send the request of an exchange, and return the exchange with its answer."""
    method, path = sent["request"].split(" ")
    key, body = sent.get("key", own_key), json.dumps(sent["body"]) if "body" in sent else ""
    got = answer(Request(method, prefix + path, f"Bearer {key}" if key else "", body.encode()))
    if isinstance(got.body, str):
        shown: object = "".join(re.findall("<pre>(.*)</pre>", got.body))
    else:
        shown = outline(got.body) if "openapi" in path else _masked(got.body)
    return {**sent, "status": got.status, "answer": shown}


def record(real: Real, run: Callable[[script.Send], None] = script.run) -> list[Row]:
    """Run a script against a real Pangolin, and leave no resource there."""
    relay = Relay(real)
    relay.show(ROLE)
    relay.lend(EMAIL)
    exchanges: list[Row] = []

    def send(method: str, path: str, body: object = None, key: str | None = None) -> Any:
        sent = {"request": f"{method} {path}", "body": body, "key": key}
        given = {name: value for name, value in sent.items() if value is not None}
        exchanges.append(exchange(relay.answer, real.key, given))
        answer = exchanges[-1]["answer"]
        return answer.get("data") if isinstance(answer, dict) else None

    try:
        run(send)
    finally:
        real.clear()
    return exchanges


def differences(exchanges: list[Row], version: Version) -> Iterator[str]:
    """Replay a recording against a profile, and say where the simulator answers otherwise."""
    server = Pangolin(version=version)
    server.store.role(ORG, ROLE)
    server.store.user(ORG, EMAIL)
    # From 1.29 on, the recordings are of the dashboard's address.
    prefix = MOUNT if version >= V1_29 else "/v1"
    for line, real in enumerate(exchanges, 1):
        simulated = exchange(server.answer, server.key, real, prefix)
        for difference in _compared(real, simulated, ""):
            yield f"line {line}, {real['request']}: {difference}"


def _compared(real: object, simulated: object, at: str) -> Iterator[str]:
    if isinstance(real, list) and isinstance(simulated, list):
        real, simulated = dict(enumerate(real)), dict(enumerate(simulated))
    if isinstance(real, dict) and isinstance(simulated, dict):
        for name in {**real, **simulated}:
            pair = (it.get(name, "(absent)") for it in (real, simulated))
            yield from _compared(next(pair), next(pair), f"{at}/{name}")
    elif json.dumps(real) != json.dumps(simulated):  # for Python, 1 equals true
        yield f"{at} is {json.dumps(real)}, but {json.dumps(simulated)} in the simulator"


def _masked(value: object, name: str = "") -> object:
    if _LOCAL.fullmatch(name):
        return "<any>"
    if isinstance(value, Mapping):
        of_user = {"roles": "<any>"} if "isOwner" in value and "roles" in value else {}
        of_link = {"siteName": "<any>"} if "tokenHash" in value else {}  # joined by the wrong id
        return {key: _masked(part, key) for key, part in value.items()} | of_user | of_link
    if name == "message" and re.match("Validation error: (?!Unrecognized)", str(value)):
        # No client reads the wording, but a person needs the field.
        return " at ".join(["Validation error", *re.findall(r' at "(\w+)', str(value))[:1]])
    if isinstance(value, list):
        return [_masked(part) for part in value]
    is_made_up = isinstance(value, str) and (
        (name == "niceId" and not value.startswith(("pic-", "home")))
        or value.startswith("default policy for")
    )
    if value is not None and (is_made_up or _RANDOM.fullmatch(name)):
        return f"<{type(value).__name__}>"
    return value


def main() -> None:
    """Write a recording."""
    parser = argparse.ArgumentParser(prog="python -m dev.pangolin_api.recording")
    parser.add_argument("file", type=Path)
    file = parser.parse_args().file
    run = SCRIPTS.get(file.stem.partition("-")[0])
    if run is None:
        parser.error(f"begin the file's name with one of {', '.join(SCRIPTS)}")
    real = Real.of(os.environ)
    if real is None:
        parser.error("set PANGOLIN_TEST_URL: see tests/README.md")
    lines = [json.dumps(it, separators=(",", ":")) for it in record(real, run)]
    file.write_text("".join(f"{line}\n" for line in lines))
    print(f"{file}: {len(lines)} exchanges")


if __name__ == "__main__":
    main()
