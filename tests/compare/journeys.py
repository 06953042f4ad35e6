"""Written deployments that make pic send the requests which random histories seldom reach.

A journey yields steps for `record_cluster` of `recorder.py`. Those of Pangolin run on each version,
so an older one refuses some steps. Such a refusal is compared too.
"""

from functools import partial

from dev.pangolin_api import PROFILES, V1_17, label
from tests.histories import cluster, objects
from tests.histories.site import PIHOLE_URL

UP = ["up", "--yes", "--report", "report.json"]
FULL = [*UP, "--full"]
NAMESPACE, STACK_ID = "red", "0a0a0a0a"
SETTINGS = {
    "targets": ["pangolin-api", "pihole"],
    "stackId": STACK_ID,
    "registerNamespace": NAMESPACE,
    "pangolinOrg": "home",
    "defaultTunnel": "home",
    "piholeUrl": PIHOLE_URL,
    "piholeTargetIp": "192.168.0.9",
    "piholeAnnotate": False,
    "readSecrets": True,
    "events": False,
    "portPolicy": {NAMESPACE: ["tcp:15432", "tcp:15433", "udp:15353"]},
    # A held change sends nothing.
    "tenants": "one",
    **dict.fromkeys(("maxWeakened", "maxRemovals", "maxRetargeted"), 100),
}
PANGOLINS = {
    **{label(it): {"version": label(it)} for it in (V1_17, *PROFILES)},
    "1.19-licensed": {"version": "1.19", "licensed": True},
    "licensed-postgres": {"licensed": True, "postgres": True},
}
PIHOLES = {
    "v6": {},
    **{
        f"dns-local-{it}": {"api": "dns-local", "on_duplicate": it}
        for it in ("replace", "add", "refuse")
    },
}
LOCKS = dict.fromkeys(
    ("password_secret_ref", "pincode_secret_ref", "basic_auth_secret_ref"), "door"
)
MEMBERS = {"sso_roles": "Devs,Ops", "sso_users": "ann@example.com,bob@example.com"}


def every():
    """Yield the name of each input, with a function that returns its job."""
    for journey in (backends, routes, logins, private, ports, take_overs, failures, doctor):
        for name, fields in PANGOLINS.items():
            title = journey.__name__.replace("_", "-")
            yield f"journeys/{title}/{name}", partial(job, [*journey()], pangolin=fields)
    yield "journeys/ports/forbidden", partial(job, [*ports()], pangolin={"raw": False})
    yield "journeys/records/v6", partial(job, [*records()])
    for name, fields in PIHOLES.items():
        steps = [*batches(fields.get("api", "v6"))]
        yield f"journeys/batches/{name}", partial(job, steps, pihole=fields)


def job(steps, **servers):
    """Return the job for some steps. `pangolin` and `pihole` take fields of their simulators."""
    namespace = objects.namespace() | {"metadata": {"name": NAMESPACE}}
    first = [namespace, _placed(objects.backend(), "web"), secret("first")]
    return {
        "kind": "cluster",
        "stack": "prod",
        "settings": SETTINGS,
        "now": "2026-01-01T00:00:00Z",
        "steps": [*first, *steps],
        **servers,
    }


def do(action, /, *arguments, **keywords):
    return {"do": action, "arguments": arguments, "keywords": keywords}


DESTROY = do("approved", ["destroy", "--yes"])


def _placed(body, name):
    body["metadata"] |= {"namespace": NAMESPACE, "name": name}
    return body


def _annotations(keywords):
    return {key.replace("_", "-"): it for key, it in keywords.items()}


def secret(state):
    return _placed(objects.secret(NAMESPACE, state), "door")


def host(name, *paths, port=80, dns="", **annotations):
    """Return an Ingress. `apex` is the base domain, and a path is its type and its value."""
    body = objects.ingress("a", _annotations(annotations), port)
    (rule,) = body["spec"]["rules"]
    rule["host"] = "example.com" if name == "apex" else f"{name}.example.com"
    (root,) = rule["http"]["paths"]
    if paths:
        rule["http"]["paths"] = [root | {"pathType": kind, "path": it} for kind, it in paths]
    if dns:
        body["metadata"]["annotations"] |= {"pihole.io/register": "true"}
        body["metadata"]["annotations"] |= {"pihole.io/target-ip": dns}
    return _placed(body, name)


def gone(*names):
    return [do("delete", "Ingress", NAMESPACE, it) for it in names]


def backends():
    paths = ("Prefix", "/"), ("Exact", "/one"), ("Prefix", "/api")
    check = {"health_check_path": "/up", "health_check_interval": "7"}
    passed = {"host_header": "in.example", "tls_server_name": "tls.example"}
    yield from (host("apex"), host("x.deep"), host("a", *paths, **check))
    yield host("b", backend_scheme="https", sticky_session="true", **passed)
    yield host("c", ("Prefix", "/old"), rewrite_path="/new", rewrite_type="prefix")
    yield host("d", ("ImplementationSpecific", "/v[0-9]+"), path_regex="true")
    yield UP
    yield host("a", *paths[:2], **check, health_check_port="81", health_check_status="204")
    yield host("b", tunnel_name="home,office", health_check_mode="tcp")
    yield host("c", ("Prefix", "/old"), rewrite_path="/", rewrite_type="stripPrefix")
    yield host("d", ("Exact", "/v1"), rewrite_path="/v2", rewrite_type="exact")
    yield from (host("apex", port=81, **check), UP, ["drift"], ["import", "--output", "yaml"])
    yield from (host("a"), host("b", tunnel_name="office", health_check_mode="tcp"), host("c"))
    yield from (host("d", subdomain="other"), *gone("apex", "x.deep"), UP, FULL, DESTROY)


def routes():
    def route(*filters, weights=(1,)):
        body = objects.route("a", {}, 80, NAMESPACE)
        listed = [{"name": "web", "port": 80 + at, "weight": it} for at, it in enumerate(weights)]
        body["spec"]["rules"][0] |= {"filters": filters, "backendRefs": listed}
        return _placed(body, "a")

    def headers(side, value):
        change = {"set": [{"name": "X-Team", "value": value}]}
        return {"type": f"{side.title()}HeaderModifier", f"{side}HeaderModifier": change}

    yield do("set", sources=["ingress", "httproute"], gateways=[f"{NAMESPACE}/public"])
    yield _placed(objects.gateway({}, admits=True), "public")
    yield from (route(headers("request", "red")), UP)
    yield from (route(headers("request", "blue"), headers("response", "green")), UP, FULL)
    yield from (route(weights=(1, 1)), UP, route(weights=(0, 1)), UP)


def logins():
    emails = {"whitelist_emails": "eve@example.org,*@example.net"}
    rules = "[allow ip 192.0.2.1, pass path /in/*, deny country DE, deny cidr 10.0.0.0/8]"
    newer = "[deny asn AS64500, deny region 150, deny country-is-not DE]"
    states = [
        {},
        LOCKS,
        {**MEMBERS, "sso_provider": "Keycloak"},
        {"sso_roles": "Ops", "sso_provider": "Google", "rules": rules},
        {**emails, "rules": "[deny cidr 10.0.0.0/8, allow path /open]"},
        {"password_secret_ref": "door", "block_access": "true"},
        {"rules": newer},
        {"rules": '["deny method POST,PUT"]', "sso": "true"},
    ]
    # Each state is created, and is then followed by the next one and by a distant one.
    for shift in (0, 1, 4):
        for at in range(len(states)):
            yield host(f"h{at}", **states[(at + shift) % len(states)])
        yield UP
    yield from (secret("second"), UP, FULL, ["status", "--all"], ["import"], DESTROY)


def private():
    hidden = partial(host, visibility="private")
    yield from (hidden("apex"), hidden("a", **MEMBERS), hidden("b", block_access="true"))
    yield from (host("c"), UP)
    yield from (hidden("apex", port=81, backend_scheme="https"), hidden("a", sso_roles="Ops"))
    yield from (hidden("b", tunnel_name="home,office"), hidden("c"), UP, FULL)
    yield from (host("apex"), hidden("a", block_access="true", port=81))
    yield do("fail", method="POST", path="(site|private)-resource/", status=400)
    yield from (UP, do("heal"), do("lose state", "prod"), UP, ["import"])
    yield from (hidden("apex"), do("fail", method="DELETE", path="resource/", status=400), UP)
    yield from (*gone("b"), UP, DESTROY)


def ports():
    def service(**annotations):
        return _placed(objects.ports(_annotations(annotations)), "db")

    both = {"tcp_ports": "15432:5432", "udp_ports": "15353:53"}
    yield from (host("a"), service(**both), UP)
    yield from (service(**both | {"tcp_ports": "15432:5433,15433:5432"}, tunnel_name="office"), UP)
    yield from (do("edit", "udp:15353", "enabled", value=False), FULL, ["import"])
    yield from (service(tcp_ports="15432:5432"), UP, service(**both), UP)
    yield from (do("edit", "udp:15353", "enabled", value=False), DESTROY)


def _by_hand(name, number, **target):
    place = {"name": "By hand", "domainId": "domain1", "subdomain": name}
    yield do("ask", "PUT", "/org/home/resource", place | {"http": True, "protocol": "tcp"})
    backend = {"siteId": 1, "ip": "172.16.0.9", "port": 80, "method": "http"}
    yield do("ask", "PUT", f"/resource/{number}/target", backend | target)


def take_overs():
    yield from _by_hand("a", 1, ip=f"web.{NAMESPACE}.svc.cluster.local")
    yield from _by_hand("b", 2, hcEnabled=True, hcPath="/up", hcHostname="172.16.0.9", hcPort=80)
    yield from _by_hand("c", 3)
    yield from (do("edit", "b", it, value=True) for it in ("password", "header", "link"))
    yield do("edit", "c", "rules", ["deny path /admin/*"])
    yield from (["import"], host("a"), host("b", sso="true"), host("c", **MEMBERS), host("d"), UP)
    yield from (do("set", takeOver=[f"{it}.example.com" for it in "abc"]), do("approved", UP))
    yield from (do("edit", "a", "policy", "login"), do("edit", "d", "policy", "open"))
    yield from (host("a", port=81), host("d", **LOCKS), FULL, ["drift"], ["import"])
    yield from (host("d", block_access="true"), UP)
    yield from (do("edit", "a", "policy", None), do("edit", "d", "policy", None), FULL)
    yield do("ask", "POST", "/resource/3", {"subdomain": "moved", "domainId": "domain1"})
    yield from (FULL, *gone("b"), UP, host("b", sso="true"), UP, *gone("b"), do("approved", UP))
    yield DESTROY


def failures():
    yield from (host("a"), host("b"), host("c", sso="true"))
    yield from (do("fail", method="PUT", path="resource$", effect=True), UP)
    for at, path in enumerate(("/target", "/rule", "/password", r"resource/\d+$")):
        port, is_closed = 81 - at % 2, at % 2 == 1
        yield host("a", port=port, rules=f"[deny path /{at}]")
        yield host("b", port=port, block_access=str(is_closed))
        yield from (host("c", port=port, **LOCKS), secret("second" if is_closed else "first"))
        yield from (do("fail", method=it, path=path, status=400, times=9) for it in ("PUT", "POST"))
        yield from (UP, do("heal"))
    yield from (UP, host("a", sso="true"), host("b", **MEMBERS), host("c", **LOCKS, sso="true"))
    yield from (do("ignore", "sso", "setResourceRoles"), UP, do("ignore"), UP)
    yield from (do("lose state", "prod"), UP, *gone("a", "b"))
    yield from (do("fail", method="DELETE", path="resource/", effect=True), UP, DESTROY)


def doctor():
    yield from (host("a", **MEMBERS, **LOCKS, dns="10.0.0.1"), host("b", visibility="private"), UP)
    yield from (["doctor"], ["doctor", "--self-test"])


def records():
    yield do("set", targets=["pihole"])
    yield do("lines", ["10.9.9.8 c.example.com # mine", "10.9.9.9 c.example.com"])
    yield from (host("a", dns="10.0.0.1,fd00::1"), host("b", dns="10.0.0.2"))
    yield from (host("c", dns="10.0.0.3"), UP, do("set", piholeTakeOver="all"), UP)
    yield from (host("a", dns="10.0.0.4"), do("fail", method="PUT", status=401), UP)
    yield from (*gone("b"), do("fail", method="DELETE", path="/hosts/", status=502), UP)
    yield from (do("fail", method="POST", path="/api/auth", status=401), UP)
    yield from (do("lines", []), ["drift"], FULL, ["doctor"], DESTROY)


def batches(api):
    def batch(*calls, **others):
        ids = {"clusterId": cluster.ID, "stackId": STACK_ID}
        named = [(f"{name}.example.com", *addresses) for name, *addresses in calls]
        return do("batch", {"url": PIHOLE_URL, "api": api, **ids, **others}, named)

    yield batch(("a", None, "10.0.0.1"), ("a", None, "fd00::1"), ("b", None, "10.0.0.2"))
    yield batch(("a", "10.0.0.1", "10.0.0.3"), ("b", "10.0.0.2", None), ("c", None, "10.0.0.3"))
    yield batch(("printer", None, "10.0.0.4"))
    yield batch(("printer", None, "10.0.0.4"), ("a", "fd00::1", None), takeOver="all")
    if api == "v6":
        # Names share lines in a long list, and a still longer one is changed line by line.
        many = [f"{'long-' * 10}{it}" for it in range(1100)]
        yield batch(*((it, None, "10.0.1.1") for it in many[:600]))
        yield batch(*((it, None, "10.0.1.1") for it in many[600:]))
        yield batch((many[0], "10.0.1.1", None), (many[-1], "10.0.1.1", "10.0.1.2"))
