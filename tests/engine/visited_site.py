"""A stack whose hosts are in a real Pangolin, with backends on this machine."""

import json
import os
import re
import secrets
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from dev.controlplane import ControlPlane
from dev.controlplane.api import APPLY
from dev.controlplane.crds import GATEWAY_API
from dev.pangolin_api.messages import Request
from dev.pangolin_api.real import URL, Real, data_of, listing
from dev.toolchain import Toolchain
from pic.model.access_control.secrets import LABEL
from pic.planning.sources.annotations import PREFIX
from tests.engine.stage import PicRun, Stage, open_stage
from tests.engine.visiting import LOGIN, PROXY, Proxy, backend
from tests.support.waiting import until

needs_proxy = pytest.mark.skipif(
    not (os.environ.get(URL) and os.environ.get(PROXY)),
    reason=f"only a real Pangolin has a proxy: set {URL} and {PROXY}",
)


def variable(name: str) -> str:
    return os.environ.get(f"PANGOLIN_TEST_{name}") or pytest.skip(f"set PANGOLIN_TEST_{name}")


Paths = tuple[tuple[str, str, str], ...]
ROOT: Paths = (("/", "Prefix", "a"),)


@dataclass(frozen=True)
class Site:
    """A stack that publishes in the real Pangolin."""

    stage: Stage
    real: Real
    proxy: Proxy
    domain: str

    def host(self, word: str) -> str:
        return f"{word}.{self.domain}"

    def ingress(self, word: str, options: Mapping[str, str], paths: Paths = ROOT) -> None:
        rows = [
            {"path": path, "pathType": kind, "backend": {"service": self._service(name)}}
            for path, kind, name in paths
        ]
        rule = {"host": self.host(word), "http": {"paths": rows}}
        annotations = {f"{PREFIX}{key}": value for key, value in options.items()}
        spec = {"ingressClassName": "pangolin", "rules": [rule]}
        self.stage.cluster.apply("Ingress", self.stage.name, word, spec, annotations)

    def _service(self, name: str) -> dict[str, object]:
        return {"name": name, "port": {"name": "web"}}

    def secret(self, name: str, data: Mapping[str, str]) -> None:
        metadata = {"name": name, "labels": {LABEL: "true"}}
        body = {"apiVersion": "v1", "kind": "Secret", "metadata": metadata, "stringData": data}
        path = f"/api/v1/namespaces/{self.stage.name}/secrets/{name}?fieldManager=test"
        self.stage.cluster.api.request("PATCH", path, json.dumps(body), APPLY)

    def gateway_api(self, body: dict[str, Any]) -> None:
        kind, name = f"{body['kind'].lower()}s", body["metadata"]["name"]
        path = f"{GATEWAY_API}/namespaces/{self.stage.name}/{kind}/{name}?fieldManager=test"
        self.stage.cluster.api.request("PATCH", path, json.dumps(body), APPLY)

    def up(self, code: int = 0) -> PicRun:
        """Deploy, acknowledge at once what is held, and expect an exit code."""
        run = self.stage.pic("up")
        if digests := re.findall(r"--acknowledge ([0-9a-f]+)", run.out):
            run = self.stage.pic("up", "--acknowledge", digests[-1])
        assert run.code == code, run
        return run

    def finds(self, expected: Mapping[tuple[str, str], str]) -> None:
        """Wait until each request finds what is expected."""
        found: dict[tuple[str, str], str] = {}

        def has_arrived() -> bool:
            left = [it for it in expected if found.get(it) != expected[it]]
            found.update({it: self.proxy.visit(self.host(it[0]), it[1]) for it in left})
            return found == expected

        try:
            until(has_arrived, "the proxy serves what is asked for", 60, longest_pause=1)
        finally:
            assert found == expected, f"visitors found {found}"

    def api(self, method: str, path: str, body: object = None) -> Any:
        """Ask Pangolin, as someone does by hand."""
        content = b"" if body is None else json.dumps(body).encode()
        request = Request(method, f"/v1{path}", f"Bearer {self.real.key}", content)
        return data_of(self.real.send(request))

    def port_of(self, service: str) -> int:
        services = self.stage.cluster.all("Service", self.stage.name)
        found = next(it for it in services if it["metadata"]["name"] == service)
        return int(found["spec"]["ports"][0]["port"])

    def id_of(self, word: str) -> int:
        rows = self.api("GET", listing(self.real.org, "resources"))["resources"]
        return next(int(it["resourceId"]) for it in rows if it["fullDomain"] == self.host(word))


@contextmanager
def open_site(plane: ControlPlane, tools: Toolchain, tmp_path: Path, **env: str) -> Iterator[Site]:
    real = Real.of(os.environ)
    assert real is not None
    real.claim()
    with ExitStack() as stack:
        stack.callback(real.clear)
        stage = stack.enter_context(open_stage(plane, tools, PANGOLIN_API_KEY=real.key, **env))
        stage.settings(
            targets=["pangolin-api"],
            pangolinUrl=real.url,
            pangolinOrg=real.org,
            defaultTunnel=real.rows("sites")[0]["niceId"],
            allowExternalName=True,
            maxRetargeted=100,
            **({"pangolinCa": real.ca} if real.ca else {}),
        )
        for name in ("a", "b", "c", "tls", "h2c", "gateway"):
            port = {"name": "web", "port": stack.enter_context(backend(name, tmp_path))}
            port |= {"appProtocol": "kubernetes.io/h2c"} if name == "h2c" else {}
            spec = {"type": "ExternalName", "externalName": "localhost", "ports": [port]}
            stage.cluster.apply("Service", stage.name, name, spec)
        domain = next(it["baseDomain"] for it in real.rows("domains") if it["verified"])
        yield Site(stage, real, Proxy.of(), domain)


def pic(site: Site, code: int, *arguments: str) -> str:
    """Run pic, expect an exit code, and return all that it printed."""
    run = site.stage.pic(*arguments)
    assert run.code == code, run.out + run.err
    return run.out + run.err


def gets(site: Site, **answers: str) -> None:
    site.finds({(word, "/"): it for word, it in answers.items()})


def by_hand(site: Site, word: str, service: str = "a", prefix: str = "", **fields: object) -> str:
    """Make a host as the dashboard does, public unless the fields differ; return its path.

    With a prefix, only the requests below it reach the Service.
    """
    domain = next(it for it in site.real.rows("domains") if it["baseDomain"] == site.domain)
    body = {"name": "By hand", "http": True, "protocol": "tcp", "subdomain": word}
    body["domainId"] = domain["domainId"]
    path = f"/resource/{site.api('PUT', f'/org/{site.real.org}/resource', body)['resourceId']}"
    site.api("POST", path, {"sso": False, **fields})
    target = {"siteId": site.real.rows("sites")[0]["siteId"], "method": "http", "ip": "localhost"}
    if prefix:
        target |= {"path": prefix, "pathMatchType": "prefix"}
    site.api("PUT", f"{path}/target", {**target, "port": site.port_of(service)})
    return path


def catch_up(site: Site) -> None:
    """Wait until the proxy knows every write so far. Before that, an unchanged answer says nothing.

    A new host shows that it has fetched its routes, and a change of that host shows that Pangolin's
    cache of access has expired.
    """
    word = f"witness-{secrets.token_hex(4)}"
    path = by_hand(site, word, sso=True)
    gets(site, **{word: LOGIN})
    site.api("POST", path, {"sso": False})
    gets(site, **{word: "a /"})
    site.api("DELETE", path)
