"""Counts the resyncs and requests until the watcher's audit finds edits among 1,000 hosts.

The edits go to the hosts that it has just read, so they wait as long as any can.
"""

import re
from collections.abc import Callable
from time import sleep

from bench import commands, pangolin, watch
from bench.errors import BenchError
from bench.observer import resident_mb
from bench.pangolin import SSO, Site
from dev import toolchain
from dev.controlplane.processes import Deadline
from dev.harness import watchers
from dev.pangolin_api import Pangolin
from pic.settings.stack_file import StackFile

HOSTS, RESYNC_SECONDS, PATIENCE_SECONDS = 1_000, 20, 900
ALARMS = 'pic_protection_alarms{risk="not-in-force"}'
_TARGETS = re.compile(r"GET /resource/(\d+)/targets")


def turns(server: Pangolin) -> list[list[str]]:
    """Return the requests of each resync. Each begins with the list, as those of a run do."""
    groups: list[list[str]] = [[]]
    for request in map(str, list(server.log)):
        if "/resources?page=1&" in request:
            groups.append([])
        groups[-1].append(request)
    return [group for group in groups if any("access-tokens" in it for it in group)]


def wait_for(what: str, has_happened: Callable[[], bool]) -> None:
    """Ask once a second, so that the questions take little time from the watcher."""

    def ask() -> bool:
        sleep(1)
        return has_happened()

    Deadline(PATIENCE_SECONDS).until(ask, what)


def measure(site: Site, watcher: watch.Watcher) -> None:
    """Skip one login, give one host another role and one another path, and print what follows."""
    server, store = site.pangolin, site.pangolin.store
    port = watchers.port_in(line for _, line in watcher.log) or 0
    wait_for("audit", lambda: watchers.samples(port).get("pic_audit_unread_hosts", HOSTS) < HOSTS)
    opened, widened, moved = map(int, _TARGETS.findall("\n".join(turns(server)[-1]))[-3:])
    rule = {"action": "ACCEPT", "match": "PATH", "value": "/*", "priority": 1}
    server.ask("PUT", f"/resource/{opened}/rule", rule)
    server.ask("POST", f"/resource/{opened}", {"applyRules": True})
    guests = store.role("home", "Guests")
    server.ask("POST", f"/resource/{widened}/roles", {"roleIds": [guests]})
    store.targets_of(moved)[0]["path"] = "/private"
    server.log.clear()

    def is_repaired() -> bool:
        paths = [it["path"] for it in store.targets_of(moved)]
        return "/private" not in paths and (guests, widened) not in store.role_resources

    if (guests, widened) not in store.role_resources:
        raise BenchError("the role was not added")
    wait_for("alarm and repair", lambda: is_repaired() and watchers.samples(port)[ALARMS] == 1)
    found = turns(server)
    print(f"resyncs until the alarm and both repairs: {len(found)}")
    print(f"most requests of a resync, with its lists: {max(map(len, found))}")
    print(f"requests sent twice in a resync: {sum(len(it) - len(set(it)) for it in found)}")

    wait_for("next resync", lambda: len(turns(server)) > len(found))
    watcher.rest(0)
    wait_for("rest", lambda: len(watcher.processes()) == 1)
    print(f"idle watcher: {sum(map(resident_mb, watcher.processes())):.1f} MB")
    selector = "--field-selector=reason=ProtectionNotInForce"
    print(site.plane.kubectl("get", "events", "--namespace", pangolin.NAMESPACE, selector))
    status = site.pic("status", "--watcher", "kube-system", code=6).splitlines()
    print("\n".join([*status[:6], "...", *status[-6:]]))


def main() -> None:
    """Deploy the hosts, each with a login and a role, and watch them."""
    with pangolin.open_site(toolchain.resolve()) as site:
        site.pangolin.pace = 0.0  # requests are counted, and not timed
        site.pangolin.store.role("home", "Staff")
        site.set_hosts(HOSTS, ("/public",), {SSO: "true", f"{SSO}-roles": "Staff"})
        StackFile(site.project.path, commands.STACK).write_settings(
            {"resyncPeriod": f"{RESYNC_SECONDS}s"}
        )
        site.pic("up")
        site.pangolin.log.clear()
        with watch.watching(site.project, "--publish") as watcher:
            measure(site, watcher)


if __name__ == "__main__":
    main()
