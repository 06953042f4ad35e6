"""Reduces openapi.json to the facts about the routes that pic uses, without its prose."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from dev.pangolin_api.messages import Row

_ONE = r"/(public-)?resource/\{resourceId\}"
_USED = re.compile(
    r"get /org/\{orgId\}/(sites|domains|roles|users|(public-)?resources)"
    r"|put /org/\{orgId\}/(public-)?resource"
    r"|(post|delete) /target/\{targetId\}"
    rf"|(get|post|delete) {_ONE}"
    rf"|(get|post) {_ONE}/(roles|users|whitelist)"
    rf"|get {_ONE}/(targets|rules|policies)"
    rf"|put {_ONE}/(target|rule)"
    rf"|delete {_ONE}/rule/\{{ruleId\}}"
)


def outline(document: Mapping[str, Any]) -> Row:
    """Return the parameters of the query and the fields of the body, by method and path."""
    operations = {
        f"{method} {path}": operation
        for path, methods in document["paths"].items()
        for method, operation in methods.items()
    }
    return {name: _facts(operations[name]) for name in sorted(operations) if _USED.fullmatch(name)}


def _facts(operation: Row) -> Row:
    query = [it["name"] for it in operation.get("parameters", ()) if it["in"] == "query"]
    content = operation.get("requestBody", {}).get("content", {})
    schema = content.get("application/json", {}).get("schema", {})
    facts = {
        "query": " ".join(sorted(query)),
        "joined": next((word for word in ("allOf", "anyOf", "oneOf") if word in schema), ""),
        "body": [" ".join(sorted(_fields(part))) for part in _parts(schema) if part],
    }
    return {name: fact for name, fact in facts.items() if fact}


def _parts(schema: Row) -> list[Row]:
    return schema.get("allOf") or schema.get("anyOf") or schema.get("oneOf") or [schema]


def _fields(schema: Row) -> Iterator[str]:
    for name, field in schema.get("properties", {}).items():
        choices = "|".join(sorted(it for it in field.get("enum", ()) if it))
        yield f"{name}={choices}" if choices else name
