"""Defines the declaration of a setting, and the choices that some settings allow. No I/O."""

import dataclasses
from dataclasses import dataclass
from enum import StrEnum
from typing import Any, cast

from pic.core import wording
from pic.settings import readers


class Tenants(StrEnum):
    """Whether the people of one namespace are trusted with the hosts of another.

    ONE is a cluster with one team, such as a home lab, where hosts move freely. MANY is any other.
    """

    ONE = "one"
    MANY = "many"


class ResourceSchema(StrEnum):
    """The form of PangolinResource that pic writes; AUTO follows the installed CRD."""

    AUTO = "auto"
    TARGETS = "targets"
    TARGET = "target"


class PathRouting(StrEnum):
    """Whether the operator can send the paths of one host to different backends."""

    WARN = "warn"
    TRUSTED = "trusted"


class ForeignProtection(StrEnum):
    """The treatment of a host that only an annotation of another controller would protect.

    The default has no name. It is like WARN, but refuses a new host that would be public.
    """

    WARN = "warn"
    HOLD = "hold"
    IGNORE = "ignore"


class AutoApprove(StrEnum):
    """Which changes that let more visitors in are deployed without a digest."""

    NONE = "none"
    EXPLICIT = "explicit"


class Unpublish(StrEnum):
    """The step that pic takes in Pangolin before it deletes the object of a host."""

    OFF = "off"
    BLOCK = "block"


class LogLevel(StrEnum):
    """How much pic logs."""

    DEBUG = "debug"
    INFO = "info"
    WARN = "warn"
    ERROR = "error"


class PiholeApi(StrEnum):
    """The API through which pic talks to Pi-hole."""

    V6 = "v6"
    DNS_LOCAL = "dns-local"


class TakeOver(StrEnum):
    """Which lines in Pi-hole pic may replace, if this stack did not make them.

    NONE: No line.
    PIC: The lines that pic made in another cluster or for another stack.
    ALL: The lines that no other stack of this cluster made.
    """

    NONE = "false"
    PIC = "pic"
    ALL = "true"


class Scheme(StrEnum):
    """The protocol that Pangolin speaks to a backend."""

    HTTP = "http"
    HTTPS = "https"


@dataclass(frozen=True, slots=True)
class Values[T]:
    """The values that a setting allows.

    Attributes:
        reader: Checks a value and converts it.
        allowed: The allowed values, as error messages name them.
    """

    reader: readers.Reader[T]
    allowed: str


def setting[T](
    default: T,
    values: Values[T],
    description: wording.Text,
    *,
    environment: tuple[str, ...] = (),
    not_in_component: str = "",
) -> T:
    """Declare an attribute of `Settings`. mypy checks the default and the reader against its type.

    Args:
        default: The value if neither the stack nor the environment sets one.
        values: The values that the setting allows.
        description: The effect, as docs/settings.md explains it.
        environment: The variables that supply a value when the stack does not set one. The first
            variable that is not empty counts.
        not_in_component: Why `pic.Exposure` has no such argument, and what to do instead. Empty
            if the component takes the setting.
    """
    metadata = {
        "reader": values.reader,
        "allowed": values.allowed,
        "description": description,
        "environment": environment,
        "not_in_component": not_in_component,
    }
    if isinstance(default, dict):
        return cast("T", dataclasses.field(default_factory=default.copy, metadata=metadata))
    return dataclasses.field(default=default, metadata=metadata)


@dataclass(frozen=True, slots=True)
class Field:
    """The declaration of one setting. `setting` and `Values` describe the other attributes.

    Attributes:
        attribute: The name in `Settings` and in `pic.Exposure`, such as `max_removals`.
        key: The name in a stack file without `pic:`, such as `maxRemovals`.
    """

    attribute: str
    key: str
    reader: readers.Reader[object]
    allowed: str
    description: wording.Text
    environment: tuple[str, ...]
    not_in_component: str


def list_fields(settings: type[Any]) -> tuple[Field, ...]:
    """Return the declarations of a class whose attributes were declared with `setting`."""
    return tuple(
        Field(field.name, _to_camel_case(field.name), **field.metadata)
        for field in dataclasses.fields(settings)
    )


def _to_camel_case(name: str) -> str:
    first, *others = name.split("_")
    return first + "".join(map(str.capitalize, others))
