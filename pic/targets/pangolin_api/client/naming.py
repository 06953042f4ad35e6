"""Names our resources, and recognises them. No I/O.

The niceId is the marker: one list returns it for all resources. A create cannot set it, so a create
that was killed before its update leaves a resource without the marker.
"""

import hashlib
import re
from functools import lru_cache

from pic.core.json_values import Raw, as_str
from pic.model import formats
from pic.model.published import MARK, PublicResource, format_nice_id_prefix

_LONGEST_NAME = 230  # before its mark, since a name has 255 characters at most
_HASH_LENGTH = 12  # hexadecimal digits; with 8, two of 10,000 hosts would often collide


def parse_stack_name(nice: str) -> str:
    """Return the name of a stack as a niceId of pic spells it; empty for any other niceId."""
    match = re.fullmatch(rf"{MARK}(.+)-[A-Za-z0-9]{{1,8}}-[0-9a-f]{{{_HASH_LENGTH}}}", nice)
    return match[1] if match else ""


def is_of_stack(nice: str, stack: str) -> bool:
    """Say whether a niceId may come from a stack with this name, whatever that stack's id is.

    The name is compared as niceIds spell it, so `my_stack` matches `pic-my-stack-…`.
    """
    return bool(stack) and parse_stack_name(nice) == parse_stack_name(
        format_nice_id(stack, stack_id="", host="")
    )


def format_nice_id(stack: str, stack_id: str, host: str) -> str:
    """Return the niceId of the resource of a host."""
    return f"{format_nice_id_prefix(stack, stack_id)}{_hash_host(host)}"


def is_for_host(nice: str, host: str) -> bool:
    """Say whether a niceId is one that a stack of pic gives the resource of a host."""
    return nice.endswith(f"-{_hash_host(host)}")


@lru_cache(maxsize=16384)  # each plan asks for each host
def _hash_host(host: str) -> str:
    return hashlib.sha256(host.lower().encode()).hexdigest()[:_HASH_LENGTH]


def is_ours(resource: PublicResource, nice: str) -> bool:
    """Say whether a resource has our marker, or is a create of ours that was killed.

    Args:
        resource: A resource with our host.
        nice: The niceId that ours has.
    """
    return resource.nice_id == nice or is_unfinished(resource)


def is_unfinished(resource: PublicResource) -> bool:
    """Say whether a resource is the leftover of a killed create: named by its host, no backends.

    Such a resource has no marker yet, and is an HTTP host or a port, like each that pic creates.
    """
    is_marked = resource.nice_id.startswith(MARK)
    is_bare = resource.name == resource.host and not resource.targets
    return is_bare and not is_marked and (resource.http or resource.port is not None)


def format_temporary_block_name(name: str) -> str:
    """Return the name that a resource has for as long as pic blocks it to replace its only login.

    Name and block are sent together, so the run after a kill knows that this block is to be lifted.
    """
    return name[:_LONGEST_NAME] + formats.TEMPORARY_BLOCK_SUFFIX


def format_suspended_name(name: str) -> str:
    """Return the name of a resource that pic has disabled, since a change of it had failed.

    The run that succeeds enables it again. One that someone else has disabled stays so.
    """
    return name[:_LONGEST_NAME] + formats.SUSPENDED_SUFFIX


def marks_temporary_block(name: object) -> bool:
    """Say whether a resource has the name of `format_temporary_block_name`."""
    return str(name).endswith(formats.TEMPORARY_BLOCK_SUFFIX)


def marks_suspension(name: object) -> bool:
    """Say whether a resource has the name of `format_suspended_name`."""
    return str(name).endswith(formats.SUSPENDED_SUFFIX)


def strip_marks(name: str) -> str:
    """Return the name that a resource had before pic blocked or suspended it."""
    return name.removesuffix(formats.TEMPORARY_BLOCK_SUFFIX).removesuffix(formats.SUSPENDED_SUFFIX)


def choose_display_name(fields: Raw, host: str) -> str:
    """Return the name for a live resource: one from the dashboard, or else its present host."""
    name = strip_marks(as_str(fields.get("name")))
    return host if not name or is_for_host(as_str(fields.get("niceId")), name) else name


def is_marker(nice: str) -> bool:
    """Say whether a niceId is one that a stack of pic gives."""
    return nice.startswith(MARK)
