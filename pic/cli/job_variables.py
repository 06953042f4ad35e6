"""Turns what a forge gives a job into the variables that the backend and the targets read."""

import re
import tempfile
from collections.abc import Iterator, MutableMapping
from contextlib import contextmanager

from pic.core.errors import SettingsError

# A forge turns a secret that nobody has stored into an empty text.
_OPTIONAL = ("PULUMI_", "AWS_", "PG", "PANGOLIN_", "PIHOLE_")
_ASSIGNMENT = re.compile(r"([A-Z][A-Z0-9_]*)=(.*)")
_TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE"  # noqa: S105 - the name of a variable


@contextmanager
def prepared(environment: MutableMapping[str, str]) -> Iterator[None]:
    """Change the variables in place, because the clients of the backends read those of the process.

    Raises:
        SettingsError: The input `secrets` has a line that is no assignment.
    """
    environment.update(_assignments(environment.pop("PIC_INPUT_SECRETS", "")))
    for name in [it for it in environment if it.startswith(_OPTIONAL) and not environment[it]]:
        del environment[name]
    token = environment.pop("PIC_ID_TOKEN", "")
    if not token or "AWS_ROLE_ARN" not in environment or _TOKEN_FILE in environment:
        yield
        return
    # Amazon's clients take the token of GitLab only from a file.
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", prefix="pic-") as file:
        file.write(token)
        file.flush()
        environment[_TOKEN_FILE] = file.name
        yield


def _assignments(text: str) -> Iterator[tuple[str, str]]:
    for number, line in enumerate(text.split("\n"), 1):
        if not line.strip():
            continue
        if not (match := _ASSIGNMENT.fullmatch(line.lstrip().removesuffix("\r"))):
            problem = f"line {number} of the input secrets is not NAME=VALUE"
            raise SettingsError([f"{problem}: pass a secret of several lines with env"])
        # An empty one must not hide what an earlier step has set, such as the keys of a role.
        if match[2]:
            yield match[1], match[2]
