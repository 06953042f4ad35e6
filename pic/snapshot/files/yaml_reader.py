"""Parses YAML and JSON into plain values, and never runs code or grows without bound.

The values are those that kubectl would read, and errors name a line:

* If a key occurs twice, the last one counts, in YAML and in JSON, even if the first came through
  `<<`. kubectl 1.32 does the same, without a message. Such a map is a `RepeatedKeys`.
* The values in a map `annotations` stay as written, and those that are no text are `Unquoted`: the
  API server takes only text there, and 010 must not become 8.
* Keys are always text, as they are written.
* Dates, `1:30` and numbers that are too large stay text. `yes`, `on` and `y` are booleans.

No I/O.
"""

import json
import math
import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NoReturn

import yaml

from pic.core import yaml_text
from pic.core.json_values import RepeatedKeys, Unquoted

# PyYAML's parser in C is ten times as fast, but not in every build of PyYAML. Only its events are
# used here, so neither parser constructs objects.
_PARSER: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)

# Bounds against hostile files. Code that walks through a value recurses for each level of it.
# Nested aliases multiply the values.
DEEPEST = 200
MOST_ALIASED = 1_000_000

_TAG = "tag:yaml.org,2002:"
_TEXT_TAGS = frozenset({"!", f"{_TAG}str", f"{_TAG}timestamp"})
# Neither message shows the value, which may be a password without quotes.
_UNKNOWN_TAG = "unknown tag. If a value begins with !, put it in quotes"
_NO_ANCHOR = "an alias has no anchor. If a value begins with *, put it in quotes"
_PLAIN_TAGS = frozenset(f"{_TAG}{name}" for name in ("bool", "float", "int", "null"))
_COLLECTION_TAGS = frozenset({None, "!", f"{_TAG}map", f"{_TAG}seq"})


_SPACE = " \t\r\n"
_NOT_SPACE = re.compile(f"[^{_SPACE}]")

_ANNOTATIONS = "annotations"
# Converting a long number takes more than linear time.
LONGEST_NUMBER = 64


class TextError(ValueError):
    """Text that cannot be read.

    Attributes:
        line: The line of the mistake, from 1.
    """

    def __init__(self, line: int, problem: str) -> None:
        self.line = line
        super().__init__(problem)


@dataclass(slots=True)
class ParsedDocument:
    """One document of a text.

    Attributes:
        line: The line on which it begins.
        value: Its content.
        problem: A mistake in the document that leaves `value` wrong, although the parser could
            read on; None for a correct document.
        lines: The first line of each item of a list that may be a Kubernetes object, by `id`.
    """

    line: int
    value: object = None
    problem: TextError | None = None
    lines: dict[int, int] = field(default_factory=dict)


def parse_documents(text: str) -> Iterable[ParsedDocument]:
    """Parse all documents of a text.

    Raises:
        TextError: The text is neither YAML nor JSON, its nesting is too deep, or its aliases stand
            for too many values.
    """
    if text.lstrip(_SPACE).startswith("{"):
        try:
            return _parse_json_documents(text)
        except ValueError, RecursionError:
            # It may be YAML in braces. If not, the YAML parser finds the line of the mistake.
            return _parse_yaml_documents(text)
    return _parse_yaml_documents(text)


class DocumentCache:
    """Parses each text only once. Its callers share the documents, and must not change them."""

    def __init__(self) -> None:
        self._by_text: dict[str, list[ParsedDocument]] = {}

    def parse_documents(self, text: str) -> Iterator[ParsedDocument]:
        """Yield the documents of a text, up to its first mistake."""
        if text in self._by_text:
            yield from self._by_text[text]
            return
        parsed = []
        for document in parse_documents(text):
            parsed.append(document)
            yield document
        self._by_text[text] = parsed


def _parse_json_documents(text: str) -> list[ParsedDocument]:
    """Parse a sequence of JSON values, which is much faster than parsing it as YAML."""
    decoder = json.JSONDecoder(
        parse_constant=_refuse_constant, parse_float=parse_number, object_pairs_hook=_build_map
    )
    parsed: list[ParsedDocument] = []
    line = 1
    position = 0
    while found := _NOT_SPACE.search(text, position):
        start = found.start()
        line += text.count("\n", position, start)
        value, position = decoder.raw_decode(text, start)
        parsed.append(ParsedDocument(line, value))
        line += text.count("\n", start, position)
    # Refuse half of a surrogate pair, which JSON can escape but UTF-8 cannot encode. The check
    # costs a copy of the text, so it runs only if an escape may be half a character.
    if "\\ud" in text.lower():
        for document in parsed:
            json.dumps(document.value, ensure_ascii=False).encode()
    return parsed


def _build_map(pairs: list[tuple[str, object]]) -> dict[str, object]:
    value = dict(pairs)
    if len(value) == len(pairs):
        return value
    counts = Counter(key for key, _ in pairs)
    return _with_repeated_keys(value, [key for key in value if counts[key] > 1])


def _with_repeated_keys(value: dict[str, object], repeated: Sequence[str]) -> dict[str, object]:
    """Return a map that knows its repeated keys.

    If the annotations occur twice, the second map has to know it as well: it is what remains.
    """
    annotations = value.get(_ANNOTATIONS)
    if _ANNOTATIONS in repeated and (annotations is None or isinstance(annotations, dict)):
        value = {**value, _ANNOTATIONS: RepeatedKeys(annotations or {}, [_ANNOTATIONS])}
    return RepeatedKeys(value, repeated)


def _refuse_constant(text: str) -> NoReturn:
    raise ValueError(text)


def _parse_yaml_documents(text: str) -> Iterator[ParsedDocument]:
    builder = _Builder()
    try:
        for event in yaml.parse(text, Loader=_PARSER):
            if isinstance(event, yaml.DocumentEndEvent):
                yield builder.document
                builder = _Builder()
            else:
                builder.add_event(event)
    except yaml.reader.ReaderError as error:
        line = text.encode()[: error.position].count(b"\n") + 1
        raise TextError(
            line, f"YAML does not allow the character {_format_code_point(error)}"
        ) from error
    except yaml.MarkedYAMLError as error:
        mark = yaml_text.get_problem_mark(error)
        problem = yaml_text.describe_problem(error, text)
        raise TextError(mark.line + 1 if mark else 1, problem) from error


def _format_code_point(error: yaml.reader.ReaderError) -> str:
    # PyYAML's parser in C gives a number.
    character: int | str = error.character
    return f"U+{character if isinstance(character, int) else ord(character[:1]):04X}"


class _Merge:
    """The key `<<` without quotes. It is not text, so a quoted "<<" differs from it."""


_MERGE = _Merge()
_OPEN = sentinel("_OPEN")
type _Key = str | _Merge | None


@dataclass(slots=True)
class _Frame:
    """A map or a list whose end has not come yet.

    Attributes:
        value: The map or list so far.
        anchor: Its anchor, if it has one.
        earlier: The number of nodes before it in the document.
        line: The line on which it begins.
        key: In a map, the key whose value comes next; None if a key comes next.
        merged: The keys that so far came only through `<<`.
        repeated: The keys that occurred more than once, not counting `<<`.
    """

    value: dict[str, object] | list[object]
    anchor: str | None
    earlier: int
    line: int
    key: _Key = None
    merged: set[str] = field(default_factory=set)
    repeated: list[str] = field(default_factory=list)


class _Builder:
    """Builds the value of one document from the events of the parser.

    PyYAML itself first builds a tree of nodes and then constructs values, which may be of any class
    that a tag names. This class does neither: it needs less memory and cannot run code.
    """

    def __init__(self) -> None:
        self.document = ParsedDocument(0)
        self._frames: list[_Frame] = []
        self._anchors: dict[str, tuple[object, int]] = {}
        self._written: dict[str, str | None] = {}
        self._nodes = 0
        self._aliased = 0
        self._keys: dict[str, str] = {}
        self._handlers: dict[type, Callable[[Any], None]] = {
            yaml.ScalarEvent: self._add_scalar,
            yaml.MappingStartEvent: self._begin_collection,
            yaml.SequenceStartEvent: self._begin_collection,
            yaml.MappingEndEvent: self._end_collection,
            yaml.SequenceEndEvent: self._end_collection,
            yaml.AliasEvent: self._add_alias,
        }

    def add_event(self, event: yaml.Event) -> None:
        """Add the next event to the document.

        Raises:
            TextError: The nesting is too deep, or the aliases stand for too many values.
        """
        if handler := self._handlers.get(type(event)):
            handler(event)

    def _add_scalar(self, event: yaml.ScalarEvent) -> None:
        self._nodes += 1
        frame = self._frames[-1] if self._frames else None
        if frame and frame.key is None and isinstance(frame.value, dict):
            frame.key = self._parse_key(event)
            value: object = event.value
        else:
            value = self._parse_scalar_value(event)
            written = event.value if is_no_text(value, event) else None
            self._add_value(self._preserve_annotation_text(value, written), event)
            if event.anchor:
                self._written[event.anchor] = written
        if event.anchor:
            self._anchors[event.anchor] = value, 1

    def _parse_key(self, event: yaml.ScalarEvent) -> _Key:
        if event.value == "<<" and event.implicit[0]:
            return _MERGE
        # Pasted from a web page as indentation, it moves the key to another map.
        if not event.value.isascii() and (space := yaml_text.describe_odd_space(event.value[0])):
            self._record_problem(event, f"{space} before a key. Replace it with a plain space")
        # The same keys occur in every object of a file: keep each text in memory once.
        return self._keys.setdefault(event.value, event.value)

    def _parse_scalar_value(self, event: yaml.ScalarEvent) -> object:
        if event.tag is None:
            return parse_scalar(event.value) if event.implicit[0] else event.value
        if event.tag in _PLAIN_TAGS:
            return parse_scalar(event.value)
        if event.tag not in _TEXT_TAGS:
            self._record_problem(event, _UNKNOWN_TAG)
        return event.value

    def _preserve_annotation_text(self, value: object, written: str | None) -> object:
        """Return a value, but as written if it is an annotation.

        Args:
            value: The value.
            written: How the file writes it; None for text, which is always as written.
        """
        inside = len(self._frames) > 1 and self._frames[-2].key == _ANNOTATIONS
        return Unquoted(written) if inside and written is not None else value

    def _begin_collection(self, event: yaml.CollectionStartEvent) -> None:
        line = _get_line_number(event)
        if len(self._frames) == DEEPEST:
            raise TextError(line, f"the nesting is more than {DEEPEST} levels deep")
        if event.tag not in _COLLECTION_TAGS:
            self._record_problem(event, _UNKNOWN_TAG)
        if event.anchor:
            self._anchors[event.anchor] = _OPEN, 0
        is_map = isinstance(event, yaml.MappingStartEvent)
        self._frames.append(_Frame({} if is_map else [], event.anchor, self._nodes, line))
        self._nodes += 1

    def _end_collection(self, event: yaml.Event) -> None:
        frame = self._frames.pop()
        value = frame.value
        if frame.repeated and isinstance(value, dict):
            value = _with_repeated_keys(value, frame.repeated)
        if frame.anchor:
            self._anchors[frame.anchor] = value, self._nodes - frame.earlier
        if not self._frames:
            self.document.line = frame.line
        elif isinstance(self._frames[-1].value, list) and _looks_like_an_object(value):
            self.document.lines[id(value)] = frame.line
        self._add_value(value, event)

    def _add_alias(self, event: yaml.AliasEvent) -> None:
        name = str(event.anchor)
        value, weight = self._anchors.get(name, (None, 0))
        if name not in self._anchors:
            self._record_problem(event, _NO_ANCHOR)
        elif value is _OPEN:
            self._record_problem(event, "an alias is inside its own anchor")
            value = None
        # An alias weighs as much as the value it stands for. This stops documents in which nested
        # aliases multiply ("billion laughs").
        self._nodes += weight
        self._aliased += weight
        if self._aliased > MOST_ALIASED:
            raise TextError(
                _get_line_number(event), f"the aliases expand to more than {MOST_ALIASED:,} values"
            )
        self._add_value(self._preserve_annotation_text(value, self._written.get(name)), event)

    def _add_value(self, value: object, event: yaml.Event) -> None:
        if not self._frames:
            self.document.value = value
            return
        frame = self._frames[-1]
        if isinstance(frame.value, list):
            frame.value.append(value)
            return
        match frame.key:
            case None:
                frame.key = self._parse_complex_key(value, event)
                return
            case _Merge():
                self._add_merged_maps(frame, value, event)
            case key:
                if key in frame.value and key not in frame.merged:
                    frame.repeated.append(key)
                frame.merged.discard(key)
                frame.value[key] = value
        frame.key = None

    def _parse_complex_key(self, value: object, event: yaml.Event) -> str:
        """Return a key that is not a plain scalar: an alias of a text, or else a mistake."""
        if isinstance(value, str):
            return str(value)
        self._record_problem(event, "a key is a map or a list")
        return ""

    def _add_merged_maps(self, into: _Frame, value: object, event: yaml.Event) -> None:
        sources = value if isinstance(value, list) else [value]
        # In YAML, the first map of the list wins. So it is merged last.
        for source in reversed(sources):
            if isinstance(source, dict) and isinstance(into.value, dict):
                into.merged.update(source.keys() - into.value.keys())
                into.value.update(source)
            else:
                self._record_problem(event, "<< needs a map, or a list of maps")

    def _record_problem(self, event: yaml.Event, problem: str) -> None:
        self.document.problem = self.document.problem or TextError(_get_line_number(event), problem)


def _looks_like_an_object(value: object) -> bool:
    return isinstance(value, dict) and ("metadata" in value or "kind" in value)


def _get_line_number(event: yaml.Event) -> int:
    return event.start_mark.line + 1 if event.start_mark else 1


def _list_case_variants(*literals: str) -> Iterator[str]:
    for literal in literals:
        yield from (literal, literal.capitalize(), literal.upper())


_LITERALS: Mapping[str, bool | None] = {
    **dict.fromkeys(("", "~", *_list_case_variants("null"))),
    **dict.fromkeys(_list_case_variants("true", "yes", "on", "y"), True),
    **dict.fromkeys(_list_case_variants("false", "no", "off", "n"), False),
}
_NUMBER_STARTS = frozenset("+-.0123456789")
_INTEGER = re.compile(r"[-+]?(0b[01_]+|0o[0-7_]+|0x[0-9a-fA-F_]+|[0-9][0-9_]*)")
_FLOAT = re.compile(r"[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?")
# Above this value, a float cannot represent every whole number.
_WHOLE_FLOATS = 2**53
# YAML 1.1, which kubectl reads, has octal numbers with a leading zero: 0644.
_OCTAL = re.compile(r"[-+]?0[0-7]+")
_DATE = re.compile(r"[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([Tt \t].*)?")


def parse_scalar(text: str) -> object:
    """Return the value of a scalar without quotes, as kubectl reads it."""
    if text in _LITERALS:
        return _LITERALS[text]
    if text[0] not in _NUMBER_STARTS or len(text) > LONGEST_NUMBER:
        return text
    if _INTEGER.fullmatch(text):
        return _parse_integer(text)
    return parse_number(text) if _FLOAT.fullmatch(text) else text


def _parse_integer(text: str) -> int | str:
    digits = text.replace("_", "")
    if _OCTAL.fullmatch(digits):
        return int(digits, 8)
    try:
        return int(digits, 0 if digits.lstrip("+-")[1:2].isalpha() else 10)
    except ValueError:
        return text


def parse_number(text: str) -> float | str:
    """Return a number, as an int if its value is whole: JSON does not tell 80.0 from 80."""
    value = float(text)
    if not math.isfinite(value):
        return text
    return int(value) if value.is_integer() and abs(value) < _WHOLE_FLOATS else value


def is_no_text(value: object, event: yaml.ScalarEvent) -> bool:
    """Say whether a plain scalar is something that the API server does not take as text."""
    # kubectl takes a date as text, but other tools do not.
    plain = event.tag is None and event.implicit[0]
    is_date = plain and _DATE.fullmatch(event.value) is not None
    return is_date or isinstance(value, bool | int | float)
