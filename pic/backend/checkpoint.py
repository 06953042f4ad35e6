"""Reads the state of a stack straight from its backend, without a start of the CLI.

The meaning stays Pulumi's. Whatever is not the plain case gives None, and the CLI is asked: a
service, a compressed or newer format, or a backend that pic does not reach.
"""

import json
import re
from collections.abc import Mapping
from pathlib import Path

from pic.backend import stores
from pic.backend.obstacles import STACK_TYPE, flatten_outputs
from pic.core.errors import EngineError
from pic.core.json_values import Raw, as_map
from pic.settings.stack_file import PROJECT

_KNOWN = re.compile(rb'\{\s*"version":\s*[34],')
# Without one of these, the CLI may have credentials that pic would look for in vain, for seconds.
_S3_CREDENTIALS = ("AWS_ACCESS_KEY_ID", "AWS_WEB_IDENTITY_TOKEN_FILE")


def read(url: str, stack: str, environment: Mapping[str, str]) -> bytes | None:
    """Return the file with the state of a stack in a backend; None to ask the CLI."""
    if url.startswith("s3:") and not any(map(environment.get, _S3_CREDENTIALS)):
        return None
    # A folder or a bucket has no other organization, which the CLI says best.
    if "/" in stack and not stack.startswith("organization/"):
        return None
    *qualifiers, short = stack.split("/")
    folder = f"stacks/{qualifiers[1] if qualifiers[1:] else PROJECT}"
    name = f"{short}.json"
    try:
        with stores.open_store(url, environment) as store:
            is_plain = {f"{name}.gz", f"{name}.zst"}.isdisjoint(store.list_files(folder))
            content = store.read(folder, name) if is_plain else None
    except EngineError:
        return None
    return content if content and _KNOWN.match(content) else None


def is_absent(url: str, stack: str) -> bool:
    """Say whether a backend is a folder without any file of a stack; False to ask the CLI."""
    try:
        store = stores.make_folder_store(url, Path.cwd())
        if store is None or "/" in stack or not store.root.parent.is_dir():
            return False
        # The older layout has no folder for each project.
        names = [*store.list_files("stacks"), *store.list_files(f"stacks/{PROJECT}")]
    except EngineError, OSError:
        return False
    return not any(name.casefold().startswith(f"{stack.casefold()}.") for name in names)


def parse_export(content: bytes) -> Raw | None:
    """Return a state file in the form of `pulumi stack export`; None to ask the CLI."""
    try:
        return {"deployment": json.loads(content)["checkpoint"]["latest"]}
    except ValueError, LookupError, TypeError:
        return None


def parse_outputs(content: bytes) -> Raw | None:
    """Return the outputs of the stack, which is the first resource; None to ask the CLI."""
    try:
        first = as_map(json.loads(content)["checkpoint"]["latest"]["resources"][0], "resource")
        return flatten_outputs(first) if first.get("type") == STACK_TYPE else None
    except ValueError, LookupError, TypeError:
        return None
