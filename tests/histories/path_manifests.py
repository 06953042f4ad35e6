"""Makes the Kubernetes objects of the steps `Serve`, `Front` and `Hostless`."""

from tests.histories import filters, objects
from tests.histories.steps import FRONT_HOST, PATH_HOST, PLATFORM
from tests.histories.written_paths import WrittenPath

_CONDITIONS = {"header": {"headers": [{"name": "x-canary", "value": "1"}]}}
_CONDITIONS["method"] = {"method": "POST"}
_MIRROR = {"type": "RequestMirror", "requestMirror": {"backendRef": {"name": "web", "port": 80}}}
_EXTERNAL = {"type": "ExternalAuth", "externalAuth": {"backendRef": {"name": "auth", "port": 80}}}


def make_source(step):
    """Return the Ingress or the HTTPRoute of a `Serve`."""
    written = map(WrittenPath.parse, step.paths)
    # Pangolin would take `maybe` as the name of a host.
    annotations = step.annotations | (
        {"host-header": "?"} if "host-header" in step.annotations else {}
    )
    if step.is_route:
        body = objects.route(PATH_HOST, annotations, 80, PLATFORM)
        body["spec"]["rules"] = list(map(_make_rule, written))
    else:
        body = objects.ingress(PATH_HOST, annotations, 80)
        body["spec"]["rules"][0]["http"]["paths"] = list(map(_make_ingress_path, written))
    return body


def _make_ingress_path(written):
    (service,) = written.services
    return {
        "path": written.path,
        "pathType": "Exact" if written.is_exact else "Prefix",
        "backend": {"service": {"name": service, "port": {"number": 80}}},
    }


def _make_rule(written):
    path = {"type": "Exact" if written.is_exact else "PathPrefix", "value": written.path}
    rule = {"matches": [{"path": path, **_CONDITIONS.get(written.feature, {})}]}
    if written.services:
        rule["backendRefs"] = [{"name": name, "port": 80} for name in written.services]
    if written.feature == "weighted":
        rule["backendRefs"][0]["weight"] = 9
    if written.feature == "mirrored":
        rule["filters"] = [_MIRROR]
    if written.filter == "external":
        rule["filters"] = [_EXTERNAL]
    elif written.filter:
        rule["filters"] = [filters.name_middleware(written.filter)]
    if written.redirect:
        target = {"path": {"type": "ReplaceFullPath", "replaceFullPath": written.redirect}}
        rule["filters"] = [{"type": "RequestRedirect", "requestRedirect": target}]
    return rule


def make_proxied_route(step, path=""):
    """Return the route of a `Front`, or with a path that of a `Hostless`."""
    body = objects.route(FRONT_HOST, step.annotations, 80, "common")
    if path:
        del body["spec"]["hostnames"]
        body["spec"]["rules"][0]["matches"][0]["path"]["value"] = path
    return filters.on_route(body, "list" if step.has_list else "")
