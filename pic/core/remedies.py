"""Defines the remedies for problems. `pic.core.wording` turns these values into text."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Approve:
    """Let a held or refused change through.

    Attributes:
        digest: Names the change. Commas separate several digests.
        for_all: Approves the same for every host with this cause; empty if there is only one.
    """

    digest: str
    for_all: str = ""


@dataclass(frozen=True, slots=True)
class Deploy:
    """Deploy the stack.

    Attributes:
        flags: The flags that `pic up` needs for it, such as `--full`.
    """

    flags: str = ""


@dataclass(frozen=True, slots=True)
class Set:
    """Change a setting.

    Attributes:
        key: The key of the setting, without `pic:`.
        value: The value or its description; empty if the user must choose one.
    """

    key: str
    value: str = ""


@dataclass(frozen=True, slots=True)
class Init:
    """Give a value to a setting that `pic init` would choose.

    Attributes:
        key: The key of the setting, without `pic:`.
        flags: The flags that `pic init` needs for it.
    """

    key: str
    flags: str = ""


@dataclass(frozen=True, slots=True)
class Adopt:
    """Take the place of an earlier stack, whose name may be unknown."""

    stack: str = ""


@dataclass(frozen=True, slots=True)
class NewKey:
    """Replace the API key, which Pangolin does not accept."""


@dataclass(frozen=True, slots=True)
class CreateSite:
    """Create a site that Pangolin does not have."""

    name: str


@dataclass(frozen=True, slots=True)
class RenameSite:
    """Choose another name for the site that pic is to create."""


@dataclass(frozen=True, slots=True)
class UseSite:
    """Use a site that exists, and let pic create none."""


type Remedy = Approve | Deploy | Set | Init | Adopt | NewKey | CreateSite | RenameSite | UseSite


def get_offered_digest(remedy: Remedy | None) -> str:
    """Return the digest that a remedy approves; empty for any other remedy."""
    return remedy.digest if isinstance(remedy, Approve) else ""
