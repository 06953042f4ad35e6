"""Writes openapi.json from the tables that also check the requests."""

from collections.abc import Iterator, Sequence

from dev.pangolin_api import bodies
from dev.pangolin_api.kinds import locks, private
from dev.pangolin_api.messages import Row
from dev.pangolin_api.profiles import V1_19, V1_22, Version
from dev.pangolin_api.schema import Fields


def document(version: Version, *, is_enterprise: bool = False) -> Row:
    """Return openapi.json, which names no version of Pangolin."""
    paths: Row = {}
    for method, path, operation in _operations(version):
        paths.setdefault(path, {})[method] = operation
    if is_enterprise:
        paths["/org/{orgId}/idp"] = {"get": _query(bodies.OFFSETS)}
    return {
        "openapi": "3.0.0",
        "info": {"title": "Pangolin Integration API", "version": "v1"},
        "servers": [{"url": "/v1"}],
        "paths": paths,
    }


def _operations(version: Version) -> Iterator[tuple[str, str, Row]]:
    for kind in ("domains", "sites", "roles", "users"):
        yield "get", f"/org/{{orgId}}/{kind}", _query(bodies.query(kind, version))
    yield "post", "/target/{targetId}", _body(_object(bodies.target(version, is_update=True)))
    yield "delete", "/target/{targetId}", {}
    for word in ("site-resource", "private-resource") if version >= V1_22 else ("site-resource",):
        yield "get", f"/org/{{orgId}}/{word}s", _query(private.QUERY)
        yield "put", f"/org/{{orgId}}/{word}", _body(_object(private.CREATE))
        yield "post", f"/{word}/{{siteResourceId}}", _body(_object(private.UPDATE))
        yield "delete", f"/{word}/{{siteResourceId}}", {}
    creates = [_object(it(version)) for it in (bodies.create, bodies.create_raw)]
    for word in ("resource", "public-resource") if version >= V1_22 else ("resource",):
        yield "get", f"/org/{{orgId}}/{word}s", _query(bodies.query("resources", version))
        yield "put", f"/org/{{orgId}}/{word}", _body({"anyOf": creates})
        yield "get", f"/org/{{orgId}}/{word}/{{niceId}}", {}  # documented, but not routed
        for method, part, operation in _of_one(version):
            yield method, f"/{word}/{{resourceId}}{part}", operation


def _of_one(version: Version) -> list[tuple[str, str, Row]]:
    updates = [_object(it(version)) for it in (bodies.update, bodies.update_raw)]
    parts = ["", "/roles", "/users", "/whitelist", *(["/policies"] if version >= V1_19 else [])]
    return [
        *(("get", part, Row()) for part in parts),
        *(("get", part, _query(bodies.OFFSETS)) for part in ("/targets", "/rules")),
        ("get", "/access-tokens", _query(bodies.OFFSETS)),
        *(("post", f"/{kind}", _body(_object(it))) for kind, it in locks.BODIES.items()),
        *(("delete", part, Row()) for part in ("", "/rule/{ruleId}")),
        ("post", "", _body({"allOf": updates})),
        ("put", "/target", _body(_object(bodies.target(version, is_update=False)))),
        ("put", "/rule", _body(_object(bodies.rule(version)))),
        ("post", "/roles", _body(_object(bodies.ROLES))),
        ("post", "/users", _body(_object(bodies.USERS))),
        ("post", "/whitelist", _body(_object(bodies.whitelist(version)))),
    ]


def _query(names: Sequence[str]) -> Row:
    return {"parameters": [{"in": "query", "name": name} for name in names]}


def _body(schema: Row) -> Row:
    return {"requestBody": {"content": {"application/json": {"schema": schema}}}}


def _object(fields: Fields) -> Row:
    properties = {
        name: {"type": field.kind, **({"enum": list(field.choices)} if field.choices else {})}
        for name, field in fields.items()
    }
    return {"type": "object", "properties": properties, "additionalProperties": False}
