"""Deploys each starting point of a lab once, and gives later tests a copy of the result.

Many tests begin with the same objects and settings. Their first run is shared only if all that it
can see is equal, so every later run, and every first run among faults, is the test's own.
"""

import pickle
from contextvars import ContextVar

import pytest

_PLAIN = bool | int | float | str | tuple | list | set | dict | None
# Each site draws its own secrets, and no run stores them. The last two are about this machine.
_OWN = {"key", "keys", "password", "environment", "_apis", "busy"}
_RESULTS = {}
_is_allowed = ContextVar("is_allowed", default=False)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item):
    """Let no test share a run if it can patch pic, because a site does not show that."""
    can_patch = "monkeypatch" in item.fixturenames or hasattr(item.module, "patch")
    with _is_allowed.set(not can_patch):
        return (yield)


def share_first_run(site, arguments, deploy):
    """Return the result of `deploy`, which runs pic at a site with some arguments."""
    if not (_is_allowed.get() and _is_untouched(site)):
        return deploy()
    permissions = [(key.org, sorted(key.actions)) for key in site.server.store.keys.values()]
    start = pickle.dumps((arguments, permissions, _list_variables(site), read_contents(site)))
    if start not in _RESULTS:
        result = deploy()
        end = pickle.dumps((result, read_contents(site)))
        # A message may name a file of this site.
        if site.folder.name.encode() not in end:
            _RESULTS[start] = end
        return result
    result, contents = pickle.loads(_RESULTS[start])  # noqa: S301 - this process has made it
    _write_contents(site, contents)
    return result


def read_contents(site):
    """Return all that a run can read or change at a site."""
    attributes = [
        {name: it for name, it in vars(part).items() if isinstance(it, _PLAIN) and name not in _OWN}
        for part in _list_parts(site)
    ]
    files = {str(it.relative_to(site.folder)): it.read_bytes() for it in _list_files(site)}
    others = site.cluster.now, site.server.store.random.getstate(), list(site.pihole.lines)
    return attributes, files, *others


def _write_contents(site, contents):
    attributes, files, site.cluster.now, random_state, site.pihole.lines = contents
    site.server.store.random.setstate(random_state)
    for name, content in files.items():
        (site.folder / name).write_bytes(content)
    for part, values in zip(_list_parts(site), attributes, strict=True):
        for name, value in values.items():
            if isinstance(value, dict):
                _update_table(getattr(part, name), value)
            else:
                setattr(part, name, value)


def _update_table(table, rows):
    """Keep each row that the run has not changed, because the test may still refer to it."""
    for key in table.keys() - rows.keys():
        del table[key]
    table.update({key: row for key, row in rows.items() if key not in table or table[key] != row})


def _list_parts(site):
    return site, site.cluster, site.server, site.server.store, site.server.luck, site.pihole


def _list_files(site):
    return sorted(path for path in site.folder.rglob("*") if path.is_file())


def _list_variables(site):
    own_values = site.server.key, site.pihole.password, site.folder.as_uri()
    own_values += (str(site.folder / "config"),)
    return {name: value in own_values or value for name, value in site.environment.items()}


def _is_untouched(site):
    """Say whether nothing has run at a site, and nothing there observes or disturbs a run."""
    server, pihole = site.server, site.pihole
    has_run = site.passes or server.log or pihole.log or server._apis  # noqa: SLF001
    has_own_method = any(
        callable(getattr(type(part), name, None)) and name != "clock"
        for part in _list_parts(site)
        for name in vars(part)
    )
    is_disturbed = server.watch or server.alter or server.luck.step or pihole.faults_left
    return not (has_run or has_own_method or is_disturbed)
