"""Makes the simulator misbehave as a later Pangolin might: idle writes, and other answers."""

import json
import re
from collections.abc import Callable, Collection, Iterator
from copy import deepcopy
from dataclasses import replace

from dev.pangolin_api.messages import Answer, Request, Row, plain

type Alter = Callable[[Request, Answer], Answer]


def each_row(field: str, change: Callable[[Row], object], request: str = "") -> Alter:
    """Return a hook for `Pangolin.alter` that changes each object of an answer that has a field.

    `each_row("sso", lambda row: row.update(sso=None))` nulls a field; `row.pop("sso")` drops it.

    Args:
        field: The field, at any depth.
        change: Changes such an object in place; it gets a copy.
        request: A regular expression that matches somewhere in "METHOD path?query", as for
            a `Fault`.
    """

    def alter(asked: Request, answer: Answer) -> Answer:
        lines = (f"{asked.method} {it}" for it in (asked.target, plain(asked.target)))
        if "openapi" in asked.path or not any(re.search(request, line) for line in lines):
            return answer
        body = deepcopy(answer.body)
        for row in [it for it in objects(body) if field in it]:
            change(row)
        return replace(answer, body=body)

    return alter


def without_fields(request: Request, fields: Collection[str]) -> Request:
    """Return a request whose body lacks some fields; the same one if it has none of them."""
    body = request.json
    if not isinstance(body, dict) or body.keys().isdisjoint(fields):
        return request
    kept = {name: value for name, value in body.items() if name not in fields}
    return replace(request, body=json.dumps(kept).encode())


def objects(value: object) -> Iterator[Row]:
    """Yield the objects of a JSON value, at any depth."""
    if isinstance(value, dict):
        yield value
        value = list(value.values())
    for part in value if isinstance(value, list) else ():
        yield from objects(part)
