"""A real or a simulated Pangolin in front of `home_lab`, and what its visitors get."""

import json
import os
import re
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from dev.pangolin_api import Pangolin, Visitor
from dev.pangolin_api.real import Real, data_of
from dev.pangolin_api.routes import reach
from tests.engine import home_lab, home_lab_traffic
from tests.engine.home_lab import Object
from tests.engine.home_lab_organisation import PASSWORD, PORTS, Dashboard
from tests.engine.visited_site import variable
from tests.engine.visiting import LOGIN, NO_ROUTE, RECEIVED, REFUSED, Proxy, outcome, unlocked
from tests.support.waiting import until

PATHS = (
    *("/", "/admin/x", "/api/v1", "/apiary", "/share/album", "/hook"),
    *("/login", "/x/login", "/_matrix/client", "/x/_matrix/client", "/app", "/app/x", "/apple"),
)
# These have a route in the cluster, and no resource in Pangolin.
INTERNAL = ("alertmanager", "registry")
# These are visited a second time, with their password.
LOCKED = ("chat", "jellyfin")
DEAD, ECHOES = "502", "echoes"


class Answer(NamedTuple):
    """The end of a visit.

    Attributes:
        outcome: The backend and the path that it has got, or what stopped the visitor.
        headers: Those that the backend has got.
    """

    outcome: str
    headers: Mapping[str, str] = {}


class Visit(NamedTuple):
    """A request for the host that begins with `word`, or a connection to a port."""

    word: str
    path: str = "/"
    has_password: bool = False


@dataclass
class Server:
    """A Pangolin.

    Attributes:
        visit: Returns the answer for a host, a path, and what `unlock` has returned or nothing.
        unlock: Enters the password of a host, given with its id.
    """

    url: str
    key: str
    dashboard: Dashboard
    visit: Callable[[str, str, str], Answer]
    unlock: Callable[[str, int], str]

    def answers(self) -> dict[Visit, Answer]:
        """Return what visitors get, once the proxy knows every write so far."""
        self._catch_up()
        made, ids = self.dashboard, self.ids()
        found = {Visit(port): self.visit(port, "/", "") for port in PORTS}
        for name in (*map(word, made.hosts), *INTERNAL):
            host, sessions = f"{name}.{made.domain}", [""]
            if name in LOCKED:
                sessions.append(self.unlock(host, ids[name]))
            for session in sessions:
                for path in PATHS:
                    found[Visit(name, path, bool(session))] = self.visit(host, path, session)
        return found

    def _catch_up(self) -> None:
        """Wait for a new host and for a change of its access, as `visited_site.catch_up` does."""
        made = self.dashboard
        resource = made.host(f"witness-{os.urandom(4).hex()}", home_lab.GATEWAY, sso=True)
        made.target(resource, "http://nas.lan:5000/outside", siteId=made.outside)
        host = made.hosts.pop()

        def wait_for(path: str, start: str, what: str) -> None:
            until(lambda: self.visit(host, path, "").outcome.startswith(start), what, 60, 1)

        wait_for("/", LOGIN, "the proxy has a new host")
        made.ask("POST", resource, {"sso": False})
        wait_for("/", "envoy", "the proxy knows a change")
        wait_for("/outside", "nas", "the outside site knows a new target")
        made.ask("DELETE", resource)

    def ids(self) -> dict[str, int]:
        found = {}
        for row in self.dashboard.rows("resources"):
            port = next((it for it in PORTS if it.endswith(f":{row['proxyPort']}")), "")
            found[port or word(row["fullDomain"])] = row["resourceId"]
        return found

    def stored(self) -> dict[str, Object]:
        """Return each public resource as Pangolin has it, with its enabled targets."""
        ask, found = self.dashboard.ask, {}
        for name, number in self.ids().items():
            targets = ask("GET", f"/resource/{number}/targets")["targets"]
            found[name] = ask("GET", f"/resource/{number}")
            found[name]["targets"] = [it for it in targets if it["enabled"]]
        return found


def word(host: str) -> str:
    return host.partition(".")[0]


def real_server(real: Real, stack: ExitStack, folder: Path) -> Server:
    for name in ("PROXY", "NEWT", "DASHBOARD", "PORTS"):
        variable(name)
    real.claim()
    proxy = Proxy.of()
    stack.enter_context(home_lab_traffic.backends(folder))
    sites = [
        stack.enter_context(home_lab_traffic.site(real, name, names, folder / name))
        for name, names in _sites().items()
    ]
    stack.callback(real.clear)

    def visit(host: str, path: str, cookie: str) -> Answer:
        if host in PORTS:
            return Answer(ECHOES if proxy.echoes(host) else DEAD)
        response, body = proxy.get(host, path, cookie)
        # Traefik answers either way if the tunnel closes a connection to a target that is dead.
        if response.status in (500, 502):
            return Answer(DEAD)
        return Answer(outcome(response, body), dict(json.loads(response.getheader(RECEIVED, "[]"))))

    def unlock(host: str, number: int) -> str:
        return proxy.session(host, unlocked(variable("DASHBOARD"), number, "password", PASSWORD))

    return Server(real.url, real.key, Dashboard(real.ask, real.org, *sites), visit, unlock)


def simulated_server(stack: ExitStack) -> Server:
    # No newt runs, so each health check passes at once.
    pangolin = stack.enter_context(Pangolin(watch=lambda _: pangolin.report_health("healthy")))
    store, listeners = pangolin.store, home_lab.listeners()
    for role in ("Devs", "Ops"):
        store.role("home", role)
    store.user("home", "member@example.org")
    names_at = {store.site("home", name): names for name, names in _sites().items()}

    def ask(method: str, path: str, body: object = None) -> Any:
        answer = pangolin.ask(method, path, body)
        pangolin.report_health("healthy")
        return data_of(answer)

    def visit(host: str, path: str, password: str) -> Answer:
        routes = [it for it in pangolin.routes if it.host == host]
        if (end := reach(routes, host, path, Visitor(password=password))) != "open":
            return Answer({"login": LOGIN, "nothing": NO_ROUTE}.get(end, REFUSED))
        route = next(it for it in routes if it.serves(host, path))
        [url] = route.backends
        targets = store.targets_of(route.resource_id)
        [target] = [it for it in targets if url.endswith(f"//{it['ip']}:{it['port']}")]
        address = names_at[target["siteId"]].get(target["ip"], target["ip"])
        backend = listeners.get((address, target["port"]))
        if backend is None:
            return Answer(DEAD)
        if host in PORTS:
            return Answer(ECHOES)
        path, headers = _forwarded(store.resources[route.resource_id], target, path)
        return Answer(f"{backend}:{target['port']} {path}", headers)

    dashboard = Dashboard(ask, "home", *names_at)
    return Server(pangolin.url, pangolin.key, dashboard, visit, lambda *_: PASSWORD)


def _sites() -> dict[str, dict[str, str]]:
    return {"Cluster": home_lab.names_inside(), "Garage": home_lab.names_outside()}


def _forwarded(resource: Object, target: Object, path: str) -> tuple[str, dict[str, str]]:
    """Return the path and the headers of a request after the middlewares that Pangolin builds."""
    headers = {"Host": resource["setHostHeader"] or resource["fullDomain"]}
    headers |= {it["name"]: it["value"] for it in resource["headers"] or ()}
    matched, rewrite = target["path"], target["rewritePath"]
    if rewrite is None:
        return path, headers
    kinds = (target["pathMatchType"], target["rewritePathType"])
    if kinds == ("prefix", "stripPrefix"):
        rest = path.removeprefix(matched)
        if rest and not rest.startswith("/"):
            rest = f"/{rest}"
        return rewrite.removesuffix("/") + rest or "/", headers | {"X-Forwarded-Prefix": matched}
    headers["X-Replaced-Path"] = path
    if kinds == ("prefix", "prefix"):
        return rewrite + path.removeprefix(matched), headers
    assert kinds == ("regex", "regex"), "only a real Pangolin shows this rewrite"
    return re.sub(matched, re.sub(r"\$\{?(\d+)\}?", r"\\g<\1>", rewrite), path), headers
