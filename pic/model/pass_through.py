"""Declares the annotations that pic only passes on to a field of Pangolin's resource. No I/O.

One row of `OPTIONS` is all that such an annotation needs. The parser, the merge of Ingresses, the
admission policy, the register, the provider, the client and the generated docs read this table.

A field belongs here only if both of these are true:

- It protects nothing. The guard does not look at these options, and a target that lacks one
  publishes the host without it. A field that decides who gets in is a part of `Access`.
- A new resource has it unset: null, or false for a boolean. pic unsets the field again when the
  annotation is removed.

`SSO_PROVIDER` needs more than its row, because Pangolin takes an id and not a name.
"""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from pic.core.json_values import as_int, as_str

type Value = str | bool | int

_LABEL = "[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?"
HOST_PATTERN = rf"(?:{_LABEL}\.)*{_LABEL}"


@dataclass(frozen=True, slots=True)
class ValueType:
    """The values that an option can have.

    Attributes:
        python: The type of a value. Its empty value ("", False or 0) unsets the field.
        allowed: Completes "must be …" in a message.
        example: A valid annotation, for the self-test and the tests.
        pattern: The whole annotation must match it. It has the syntax that Python and RE2 share. A
            boolean needs none.
        longest: The most characters that the annotation may have; 0 for no limit of its own.
        lower: Whether pic converts the text to lower case.
    """

    python: type[Value]
    allowed: str
    example: str
    pattern: str = ""
    longest: int = 0
    lower: bool = False

    def parse(self, annotation: str) -> Value | None:
        """Return the text or the number in an annotation; None if the annotation is invalid."""
        is_too_long = 0 < self.longest < len(annotation)
        if is_too_long or not re.fullmatch(self.pattern, annotation):
            return None
        return self.python(annotation.lower() if self.lower else annotation)

    def from_json(self, value: object) -> Value:
        """Return a JSON value as this type. Null becomes the empty value."""
        if self.python is bool:
            return value is True
        if self.python is int:
            return as_int(value) or 0
        return as_str(value)

    def to_pangolin(self, value: Value) -> Value | None:
        """Return a value for a request. Pangolin unsets a text or a number by null."""
        if self.python is bool:
            return value
        return value or None


BOOLEAN = ValueType(bool, allowed="true or false", example="true")
HOST_NAME = ValueType(
    python=str,
    allowed="a host name",
    example="inner.example.com",
    pattern=HOST_PATTERN,
    longest=253,
    lower=True,
)


@dataclass(frozen=True, slots=True)
class Option:
    """An annotation that pic passes on to Pangolin.

    Attributes:
        annotation: Its name, without the prefix.
        field: The field of Pangolin's resource, and the input of the provider.
        meaning: What the annotation does, for docs/annotations.md.
        title: The name of the field in the report of a take-over.
        self_test: The name under which `pic doctor --self-test` tries the option. Leave it empty
            for a field that some supported version of Pangolin lacks.
        stored_as: Its key in the register and in JSON reports, if that differs from `field`.
    """

    annotation: str
    field: str
    type: ValueType
    meaning: str
    title: str
    self_test: str = ""
    stored_as: str = ""

    def __hash__(self) -> int:
        return hash(self.annotation)

    @property
    def key(self) -> str:
        """Its key in the register and in JSON reports."""
        return self.stored_as or self.field


# The Gateway API sets these two as well, so they have names.
HOST_HEADER = Option(
    annotation="host-header",
    field="setHostHeader",
    type=HOST_NAME,
    meaning="sets the Host header that backends receive",
    title="the Host header",
    self_test="host header",
    stored_as="hostHeader",
)
TLS_SERVER_NAME = Option(
    annotation="tls-server-name",
    field="tlsServerName",
    type=HOST_NAME,
    meaning="sets the name that Pangolin sends to a backend in TLS; no certificate is verified",
    title="the TLS server name",
    self_test="TLS name",
)
# A plan has the name of the provider. The engine's state and the client have its id, as text. The
# login that it implies is `sso`, so the option itself protects nothing.
SSO_PROVIDER = Option(
    annotation="sso-provider",
    field="skipToIdpId",
    type=ValueType(
        str,
        allowed="the name of an identity provider",
        example="Keycloak",
        pattern=r"[^\x00-\x1f]+",
    ),
    meaning="requires SSO, and sends visitors straight to this identity provider",
    title="the redirect to an identity provider",
    stored_as="ssoProvider",
)
OPTIONS = (
    HOST_HEADER,
    TLS_SERVER_NAME,
    Option(
        annotation="sticky-session",
        field="stickySession",
        type=BOOLEAN,
        meaning="true keeps each visitor on the same backend",
        title="sticky sessions",
        self_test="sticky session",
    ),
    SSO_PROVIDER,
)


class OptionValues(Mapping[Option, Value]):
    """The options that a host sets, in the order of `OPTIONS`. Immutable and hashable.

    pic leaves the field of an absent option as it is in Pangolin. A value of None counts as absent.
    """

    __slots__ = ("_values",)

    def __init__(self, values: Mapping[Option, Value | None]) -> None:
        self._values = {
            option: value for option in OPTIONS if (value := values.get(option)) is not None
        }

    def __getitem__(self, option: Option) -> Value:
        return self._values[option]

    def __iter__(self) -> Iterator[Option]:
        return iter(self._values)

    def __len__(self) -> int:
        return len(self._values)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, OptionValues) and self._values == other._values

    def __hash__(self) -> int:
        return hash(tuple(self._values.items()))

    def __repr__(self) -> str:
        return repr({option.annotation: value for option, value in self._values.items()})

    @property
    def provider(self) -> str:
        """The identity provider that visitors go straight to; empty for none."""
        return as_str(self._values.get(SSO_PROVIDER))

    def with_values(self, values: Mapping[Option, Value | None]) -> OptionValues:
        """Return a copy with some options set, or removed by None."""
        return OptionValues({**self._values, **values})

    def index_by_field(self) -> dict[str, Value]:
        """Return the values by the names of Pangolin's fields."""
        return {option.field: value for option, value in self._values.items()}

    def parse_live_values(self, fields: Mapping[str, object]) -> OptionValues:
        """Return the live values of the options that are set here, from a resource's JSON."""
        return OptionValues(
            {option: option.type.from_json(fields.get(option.field)) for option in self._values}
        )


NO_VALUES = OptionValues({})
