"""Reads and writes YAML as Pulumi does, where PyYAML differs from it. No I/O."""

import math
import re
from collections.abc import Mapping

import yaml

from pic.core import yaml_text

_TAG = "tag:yaml.org,2002:"
_MERGE = f"{_TAG}merge"
# Numbers for Pulumi, of which PyYAML takes some as text: 08, 1e3 and 0o10.
_NUMBER = re.compile(r"[-+]?(0o[0-7]+|(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?)\Z")
# Pulumi takes 2026-1-1 for a date too, which may be the name of a namespace.
_DATE = re.compile(r"[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}\Z")
# No setting takes a longer number, and releases wrote ids of that form without quotes.
_LONGEST_NUMBER = 9


class PulumiLoader(yaml_text.Loader):
    """Takes yes, no, on, off and 1:30 as text, and 08 and 1e3 as numbers."""

    def construct_object(self, node: yaml.Node, deep: bool = False) -> object:  # noqa: FBT001, FBT002 - as in the library
        """Return the value of a node."""
        if isinstance(node, yaml.ScalarNode) and node.style is None:
            text: str = node.value
            kind = node.tag.removeprefix(_TAG)
            if kind == "bool" and text.lower() not in ("true", "false"):
                return text
            if kind in ("int", "float") and ":" in text:
                return text
            if kind == "str" and len(text) <= _LONGEST_NUMBER and _NUMBER.match(text):
                return _parse_number(text)
        return super().construct_object(node, deep)

    def flatten_mapping(self, node: yaml.MappingNode) -> None:
        """Resolve `<<`. Of a list of maps the first one counts, in PyYAML 6.0.4 the last."""
        merges = [value for key, value in node.value if key.tag == _MERGE]
        node.value = [pair for pair in node.value if pair[0].tag != _MERGE]
        taken = {str(key.value) for key, _ in node.value}
        for merge in merges:
            for source in merge.value if isinstance(merge, yaml.SequenceNode) else [merge]:
                if not isinstance(source, yaml.MappingNode):
                    problem = "<< needs a map, or a list of maps"
                    raise yaml.constructor.ConstructorError(None, None, problem, source.start_mark)
                self.flatten_mapping(source)
                node.value += [pair for pair in source.value if str(pair[0].value) not in taken]
                taken.update(str(key.value) for key, _ in source.value)


def _parse_number(text: str) -> object:
    number = float(int(text, 0) if "o" in text else text)
    if number.is_integer():
        return int(number)
    return text if abs(number) == float("inf") else number


class _Dumper(yaml.SafeDumper):
    def increase_indent(self, flow: bool = False, indentless: bool = False) -> None:  # noqa: FBT001, FBT002 - as in the library
        """Indent a list below its key, as Pulumi and the manual do."""
        del indentless
        super().increase_indent(flow, indentless=False)


def _represent_text(dumper: _Dumper, text: str) -> yaml.ScalarNode:
    needs_quotes = _NUMBER.match(text) or _DATE.match(text)
    return dumper.represent_scalar(f"{_TAG}str", text, "'" if needs_quotes else None)


_Dumper.add_representer(str, _represent_text)


def dump(content: Mapping[str, object]) -> str:
    """Return YAML in which each text is a text for Pulumi too."""
    return yaml.dump(content, Dumper=_Dumper, sort_keys=False, allow_unicode=True, width=math.inf)
