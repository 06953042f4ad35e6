"""Shortens a set-up that breaks a check, and writes it as YAML."""

from dataclasses import fields, replace

import yaml

from tests.traefik import surroundings
from tests.traefik.checks import judge

_OPTIONAL = (
    "middleware",
    "place",
    "nginx",
    "protection",
    "entry_point",
    "tls",
    "priority",
    "open_rule",
)


def shortened(stage, setup, check):
    """Return a set-up without the routes and the options that it does not need to break a check."""

    def attempt(routes):
        smaller = replace(setup, routes=tuple(routes))
        result, _ = judge(stage, smaller)
        return smaller if check in dict(result.violations) else setup

    for route in reversed(setup.routes):
        setup = attempt(it for it in setup.routes if it != route)
    for at, route in enumerate(setup.routes):
        for field in fields(route):
            if field.name in _OPTIONAL and getattr(route, field.name) != field.default:
                routes = list(setup.routes)
                routes[at] = replace(routes[at], **{field.name: field.default})
                setup = attempt(routes)
    return setup


def as_yaml(stage, setup):
    """Return the objects of a set-up, below comments with the violations and what pic said."""
    result, plan = judge(stage, setup)
    lines = [f'Not true: "{check}". {text}' for check, text in result.violations]
    lines += [f"{it.level} {it.reason} of {it.about.title}: {it.text}" for it in plan.notices]
    lines += [f"{it.host} is held: {it.reason}" for it in plan.held]
    lines.append(f"Settings: {surroundings.settings(setup)}")
    lines.append(f"Traefik serves the class nginx: {setup.serves_nginx}")
    lines.append("tests/traefik/surroundings.py has the Middlewares and Traefik's Service.")
    bodies = [it for it in stage.manifests(setup) if it["kind"] != "EndpointSlice"]
    comments = "".join(f"# {line}\n" for line in lines)
    return comments + yaml.safe_dump_all(
        bodies, sort_keys=False, default_flow_style=None, explicit_start=True
    )
