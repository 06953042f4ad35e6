"""Generates the parts of the Helm chart that have their source elsewhere: `make docs`."""

import json
import re
from pathlib import Path

from pic.settings.field import list_fields
from pic.settings.parse import Settings
from pic.settings.targets import TargetName

DEPLOY = Path(__file__).resolve().parents[2] / "deploy"
_SCHEMA = DEPLOY / "chart/values.schema.json"
# Neither Helm nor kustomize reads a file outside its folder, and Flux drops symbolic links.
_COPIES = {
    "dashboard.json": "monitoring/dashboard.json",
    "rules.yaml": "monitoring/rules.yaml",
    "operator-rules.yaml": "overlays/pulumi-operator/alerts/rules.yaml",
}
# These follow from other values, or from the pod's own account.
_DERIVED = {
    "pangolinUrl",
    "pangolinOrg",
    "pangolinCa",
    "registerNamespace",
    "context",
    "kubeconfig",
}
# The templates read these settings, so they need one form. The pod checks all others.
_FORMS: dict[str, object] = {
    "controllers": {"type": "array"},
    "ingressClasses": {"type": "array", "uniqueItems": True, "items": {"type": "string"}},
    "ingressStatus": {"oneOf": [{"type": "string"}, {"const": False}]},
    "namespaces": {"type": "array", "uniqueItems": True, "items": {"$ref": "#/definitions/name"}},
    "piholeUrl": {"$ref": "#/definitions/url"},
    "readSecrets": {"type": "boolean"},
    "sources": {"type": "array", "items": {"enum": ["ingress", "httproute"]}},
    "targets": {"type": "array", "items": {"enum": list(TargetName)}, "minItems": 1},
}
_SETTINGS = re.compile(
    r'(^    "settings": \{$.*?"propertyNames": ).*?(,\n +"properties": \{\n).*?(\n      \})',
    re.MULTILINE | re.DOTALL,
)


def files() -> dict[Path, str]:
    """Return the text of each generated file."""
    copies = {
        DEPLOY / "chart/files" / name: (DEPLOY / source).read_text(encoding="utf-8")
        for name, source in _COPIES.items()
    }
    return {**copies, _SCHEMA: _schema()}


def _schema() -> str:
    """Return the schema with today's settings. The rest of it is written by hand."""
    keys = sorted({it.key for it in list_fields(Settings)} - _DERIVED)
    lines = ",\n".join(f'        "{key}": {json.dumps(_FORMS.get(key, {}))}' for key in keys)
    # With this, Helm lists the right names when it refuses a misspelt one.
    names = json.dumps({"enum": keys})
    text, count = _SETTINGS.subn(
        rf"\g<1>{names}\g<2>{lines}\g<3>", _SCHEMA.read_text(encoding="utf-8")
    )
    if count != 1:
        raise SystemExit(f"{_SCHEMA} has no properties of settings to replace")
    return text
