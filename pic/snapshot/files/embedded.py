"""Finds pic's annotations and whole Ingresses inside the strings of other objects. No I/O."""

import re

from pic.model.names import DNS_PREFIX, HTTP_ROUTE, INGRESS
from pic.planning.sources.keys import PREFIX
from pic.snapshot.loose import walk_strings

_URL_HOST = re.compile(r"://[\w.-]+")
_ANNOTATION = re.compile(rf"(?<![\w-])(?:{re.escape(PREFIX)}|{re.escape(DNS_PREFIX)})")
_MANIFEST = re.compile(rf"""\bkind"?: *["']?(?:{INGRESS}|{HTTP_ROUTE})\b|\bingressClassName"?:""")


def has_annotation(value: object) -> bool:
    """Say whether a key or a string at any depth contains an annotation of pic."""
    return any(_ANNOTATION.search(_unescape_text(text)) for text in walk_strings(value))


def has_ingress(value: object) -> bool:
    """Say whether a string at any depth has the YAML or JSON of an Ingress or a route."""
    return any(map(_MANIFEST.search, walk_strings(value)))


def _unescape_text(text: str) -> str:
    # A JSON patch writes a slash as ~1, and Helm's --set puts a backslash before each dot.
    plain = text.replace("~1", "/").replace("\\n", "\n").replace("\\", "")
    return _URL_HOST.sub("", plain)
