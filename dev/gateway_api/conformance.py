"""Asks pic's plans the requests of the Gateway API's conformance tests.

Most of these tests name no host, and Pangolin needs one. So a route without a hostname gets the
host of the request, where its listener has none either. A model of Pangolin's proxy answers, and no
traffic is sent. Requests that expect 421 are left out, because they are about TLS. So are the
tests that build routes in Go, because only manifests are read.
"""

from collections import Counter
from collections.abc import Iterator, Sequence
from enum import StrEnum
from pathlib import Path

import re2
import yaml

from dev.gateway_api import expectations, reference
from dev.gateway_api.expectations import Expectation
from dev.gateway_api.objects import Object
from pic.model.backends import Backend
from pic.model.notices import Level, Notice, Reason
from pic.model.plan import Plan
from pic.planning.hosts.gateway.attachment import covers

ANY_HOST = "any.conformance.example"
INFRA = "gateway-conformance-infra"


class Verdict(StrEnum):
    """What became of a request.

    Attributes:
        RIGHT: It reaches the expected Service and path, or nothing where the test expects 404.
        REFUSED: pic does not expose the host or the path, and a warning names the host.
        WARNED: The test expects a timeout, or another Service for a header. pic exposes the path
            without that, and warns.
    """

    RIGHT = "right"
    REFUSED = "refused"
    WARNED = "no effect"
    WRONG = "WRONG"


def rows(folder: Path) -> Iterator[tuple[str, ...]]:
    """Yield each test with what becomes of its requests, for each target."""
    base = _objects(folder / "base" / "manifests.yaml")
    for path in sorted(folder.glob("tests/httproute-*.yaml")):
        source = _read_source(path)
        if "MustApplyObjects" in source:
            continue
        objects = [*base, *_objects(path)]
        requests = _requests(path, source)
        cells = (_cell(objects, requests, target) for target in reference.TARGETS)
        yield path.stem.removeprefix("httproute-"), *cells


def _objects(path: Path) -> list[Object]:
    return list(filter(None, yaml.load_all(path.read_text(), yaml.CSafeLoader)))


def _read_source(manifest: Path) -> str:
    twins = (path.read_text() for path in sorted(manifest.parent.glob("httproute-*.go")))
    return next(text for text in twins if f"tests/{manifest.name}" in text)


def _requests(manifest: Path, source: str) -> list[Expectation]:
    # Some tests only look at the status. Then one request shows whether the route is attached.
    status = 200 if "MustBeAccepted" in source or "MustHaveLatest" in source else 404
    prefix = re2.search(r"type: PathPrefix\s+value: (\S+)", manifest.read_text())
    return list(expectations.read(source)) or [
        Expectation(expectations.gateway(source), path=prefix[1] if prefix else "/", status=status)
    ]


def _cell(objects: Sequence[Object], requests: Sequence[Expectation], target: str) -> str:
    verdicts = Counter[tuple[Verdict, str]]()
    for request in requests:
        asked = request._replace(host=request.host or ANY_HOST)
        plan = reference.plan(_prepared(objects, asked), target, f"{INFRA}/{asked.gateway}")
        verdicts[judge(plan, asked)] += 1
    return ", ".join(
        f"{count} {verdict}{reason and f' (`{reason}`)'}"
        for (verdict, reason), count in sorted(verdicts.items())
    )


def _prepared(objects: Sequence[Object], request: Expectation) -> Iterator[Object]:
    gateways = (
        it for it in objects if (it["kind"], it["metadata"]["name"]) == ("Gateway", request.gateway)
    )
    has_hosts = any("hostname" in it for body in gateways for it in body["spec"]["listeners"])
    for body in objects:
        if body["kind"] == "HTTPRoute" and (request.host == ANY_HOST or not has_hosts):
            yield {**body, "spec": {"hostnames": [request.host], **body["spec"]}}
        elif body["kind"] == "Gateway":
            # Pangolin has one port, which stands for the one that the request names.
            named = [it for it in body["spec"]["listeners"] if it["port"] == request.port]
            yield {**body, "spec": {"listeners": named}} if named else body
        elif not (body["kind"] == "ReferenceGrant" and request.revoked):
            yield body


def judge(plan: Plan, request: Expectation) -> tuple[Verdict, str]:
    """Return whether a plan answers a request as it should, and the reason of a refusal."""
    targets = [
        it for host in plan.resources if host.host == request.host for it in host.spec.targets
    ]
    pool = answering(targets, request.path)
    reasons = sorted(it.reason for it in plan.notices if _names(it, request.host))
    has_unsupported_rule = Reason.ROUTE_UNSUPPORTED in reasons
    is_answered = not all(backend.is_closed for backend in pool)
    if has_unsupported_rule and not is_answered:
        return Verdict.REFUSED, Reason.ROUTE_UNSUPPORTED
    if _is_right(pool, request):
        return Verdict.RIGHT, ""
    if reasons and not targets:
        return Verdict.REFUSED, reasons[-1]
    # A further rule for a header, as for a canary, leaves the path to the rule without one.
    if has_unsupported_rule and request.has_header and request.status == 200:
        return Verdict.WARNED, Reason.ROUTE_UNSUPPORTED
    if request.status == 504 and Reason.TARGET_CANNOT in reasons:
        return Verdict.WARNED, Reason.TARGET_CANNOT
    return Verdict.WRONG, f"{request.host}{request.path}"


def answering(targets: Sequence[Backend], path: str) -> list[Backend]:
    """Return the targets among which Pangolin's proxy shares the requests for a path."""
    matching = [it for it in targets if _matches(it, path)]
    best = max((it.priority or 100 for it in matching), default=0)
    return [it for it in matching if (it.priority or 100) == best]


def _matches(target: Backend, path: str) -> bool:
    if target.match == "regex":
        return bool(re2.search(target.path, path))
    return path == target.path if target.match == "exact" else path.startswith(target.path or "/")


def _is_right(pool: Sequence[Backend], request: Expectation) -> bool:
    if not pool:
        return request.status == 404
    if all(backend.is_closed for backend in pool):
        # No backend answers, as the tests demand. But Pangolin's error is 502, and not their 500.
        return request.status == 500
    return request.status == 200 and all(
        request.backend in ("", it.ip.partition(".")[0])
        and (request.rewritten or request.path) == seen_path(it, request.path)
        for it in pool
    )


def seen_path(target: Backend, path: str) -> str:
    """Return the path that the backend of a target with an expression sees."""
    if target.rewrite is None:
        return path
    return str(re2.sub(target.path, target.rewrite.replace("$1", r"\1"), path))


def _names(notice: Notice, host: str) -> bool:
    hosts = [notice.host] if notice.host else notice.hosts
    is_hostless = notice.reason is Reason.EMPTY_HOST
    return notice.level is Level.WARNING and (is_hostless or any(covers(it, host) for it in hosts))
