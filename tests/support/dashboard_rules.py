"""Adds a rule as a person does in the dashboard, in a simulated or a real Pangolin."""

from collections.abc import Iterator
from contextlib import contextmanager

from dev.pangolin_api import Pangolin
from dev.pangolin_api.real import data_of


@contextmanager
def allow_path(pangolin: Pangolin, host: str, path: str = "/*") -> Iterator[None]:
    """Let everyone reach a path of a host without its login, until the block ends."""
    rows = pangolin.store.resources
    (resource,) = (f"/resource/{key}" for key, row in rows.items() if row["fullDomain"] == host)
    body = {"action": "ACCEPT", "match": "PATH", "value": path, "priority": 1}
    rule = data_of(pangolin.ask("PUT", f"{resource}/rule", body))
    assert pangolin.ask("POST", resource, {"applyRules": True}).status == 200
    yield
    assert pangolin.ask("DELETE", f"{resource}/rule/{rule['ruleId']}").status == 200
