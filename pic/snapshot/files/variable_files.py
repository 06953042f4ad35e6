"""Reads the values of `--substitute` and `--substitute-from`. No message repeats a value."""

import base64
import re
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

from pic.core.errors import ManifestError, SettingsError
from pic.snapshot.files import encodings, manifest_parser
from pic.snapshot.files.bounded_reading import MIB, read_file, read_stream
from pic.snapshot.files.manifest_files import STDIN, STDIN_NAME
from pic.snapshot.files.substitution import NAME
from pic.snapshot.loose import get_map

LARGEST = MIB
_ASSIGNMENT = re.compile(rf"(?:export\s+)?({NAME.pattern})\s*=\s*(.*)", re.ASCII)
_QUOTED = re.compile(r"""(["'])(.*)\1(\s+#.*)?""")
# The start of a value that SOPS has encrypted.
_ENCRYPTED = "ENC["
_STDIN_PATHS = (STDIN, "/dev/stdin", "/dev/fd/0")


def read_variables(pairs: Sequence[str], paths: Sequence[str]) -> dict[str, str]:
    """Return the variables by name. A later file counts over an earlier one, and a pair over all.

    Raises:
        SettingsError: A pair is not NAME=VALUE.
        ManifestError: A file cannot be read.
    """
    found = {name: value for path in paths for name, value in _read_variable_file(path)}
    for pair in pairs:
        name, equals, value = pair.partition("=")
        if not equals or not NAME.fullmatch(name):
            raise SettingsError(["--substitute takes NAME=VALUE, such as DOMAIN=example.com"])
        found[name] = value
    # Flux drops them too.
    return {name: value.replace("\n", "") for name, value in found.items()}


def normalise_stdin_paths(paths: Sequence[str]) -> list[str]:
    """Return the paths with `-` for each name of standard input."""
    return [STDIN if path in _STDIN_PATHS else path for path in paths]


def _read_content(path: str) -> str | bytes:
    """Read a file or a pipe, through which decrypted values come without touching a disk."""
    if path in _STDIN_PATHS:
        return read_stream(sys.stdin, LARGEST)
    if not Path(path).is_fifo():
        return read_file(path, LARGEST)
    with Path(path).open("rb") as pipe:
        return read_stream(pipe, LARGEST)


def _read_variable_file(named: str) -> list[tuple[str, str]]:
    path = STDIN_NAME if named == STDIN else named
    try:
        text = encodings.decode_content(_read_content(named), path)
    except OSError as error:
        raise ManifestError(path, f"cannot be read: {error.strerror or error}") from error
    numbered = ((number, line.strip()) for number, line in enumerate(text.split("\n"), 1))
    lines = [(number, line) for number, line in numbered if line and not line.startswith("#")]
    if not lines:
        raise ManifestError(path, "is empty. If it is a pipe, its command may have failed")
    if _ASSIGNMENT.fullmatch(lines[0][1]):
        found = [_parse_assignment(line, f"{path}:{number}") for number, line in lines]
    else:
        found = [
            pair
            for document in manifest_parser.parse_objects(text, path)
            for pair in _extract_variables(document)
        ]
    if plain := [(name, value) for name, value in found if not value.startswith(_ENCRYPTED)]:
        return plain
    if found:
        raise ManifestError(path, "its values are encrypted. Pass the output of sops --decrypt")
    raise ManifestError(
        path, "has no variables. Write NAME=VALUE lines, a ConfigMap, a Secret or a Kustomization"
    )


def _parse_assignment(line: str, where: str) -> tuple[str, str]:
    match = _ASSIGNMENT.fullmatch(line)
    if not match:
        raise ManifestError(where, "this line is not NAME=VALUE")
    quoted = _QUOTED.fullmatch(match[2])
    return match[1], quoted[2] if quoted else match[2].partition(" #")[0].rstrip()


def _extract_variables(document: manifest_parser.Document) -> Iterator[tuple[str, str]]:
    body = document.body
    if body["kind"] == "ConfigMap":
        yield from _list_scalar_pairs(body, "data")
    elif body["kind"] == "Kustomization":
        yield from _list_scalar_pairs(body, "spec", "postBuild", "substitute")
    elif body["kind"] == "Secret":
        for name, value in _list_scalar_pairs(body, "data"):
            yield (
                name,
                value if value.startswith(_ENCRYPTED) else _decode_base64(value, document.where),
            )
        yield from _list_scalar_pairs(body, "stringData")


def _decode_base64(value: str, where: str) -> str:
    try:
        return base64.b64decode(value.strip(), validate=True).decode()
    except ValueError:
        raise ManifestError(where, "a value in data is not base64-encoded text") from None


def _list_scalar_pairs(value: object, *path: str) -> Iterator[tuple[str, str]]:
    for name, item in get_map(value, *path).items():
        if isinstance(item, str | int):
            yield name, str(item).lower() if isinstance(item, bool) else str(item)
