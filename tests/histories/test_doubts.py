"""A deployment shows its doubts about what it creates or changes, once."""

import pytest

from pic.model.backends import SCHEME_ALIASES
from tests.histories.luck import Luck
from tests.histories.replaying import new_world
from tests.histories.steps import Apply, Kill, Set, Up, UseOperator
from tests.histories.watching import Watcher
from tests.support.rebuilding import IP, WAYS, host, new_lab
from tests.support.wording import says

A = host("a")
DIRECT = ("own", "backends")
REASONS = ("AddressGuess", "AppProtocolIgnored", "ForeignAnnotation", "RuleDoubtful", "SchemeGuess")
NGINX = "nginx.ingress.kubernetes.io/"
REWRITE = {f"{NGINX}rewrite-target": "/app"}
HARMLESS = {f"{NGINX}proxy-body-size": "1g", f"{NGINX}backend-protocol": "HTTP"}
CONTOUR = "projectcontour.io/upstream-protocol.tls"
GKE = "cloud.google.com/app-protocols"


def record_doubts(cluster):
    """Return the dict in which the cluster keeps the Event of each doubt from now on, by name."""
    events, answer = {}, cluster.answer

    def recording(method, target, body=None):
        if target.endswith("/events") and body["reason"] in REASONS:
            events[body["metadata"]["name"]] = body
        return answer(method, target, body)

    cluster.answer = recording
    return events


@pytest.fixture
def lab():
    with new_lab() as lab:
        lab.settings |= {"events": True, "hostPolicy": {"red": ["*.example.com"]}}
        lab.events = record_doubts(lab.site.cluster)
        yield lab


def put_service(site, annotations=(), **port):
    ports = [{"port": 80, "name": "web", "targetPort": 8080, **port}]
    body = {"metadata": {"annotations": dict(annotations)}, "spec": {"ports": ports}}
    site.put("Service", "red", "web", body)


def deploy(lab, *flags):
    """Deploy, and return the reasons of the doubts, on which output and Events have to agree."""
    lab.events.clear()
    run = lab.up(*flags)
    shown = [reason for reason in REASONS for _ in range(run.err.count(reason))]
    posted = sorted((event["reason"], event["type"]) for event in lab.events.values())
    assert (run.code, posted) == (0, [(reason, "Normal") for reason in shown])
    return shown


@pytest.mark.parametrize("way", WAYS)
def test_only_a_run_that_writes_a_host_shows_its_doubts(lab, way):
    put_service(lab.site, name="https")
    expected = ["ForeignAnnotation", "SchemeGuess"] if way in DIRECT else []
    lab.expose("a", way, bare=REWRITE)

    assert deploy(lab) == expected
    assert deploy(lab) == deploy(lab, "--full", "--log-only") == []
    lab.site.lose_state("prod")
    lab.expose("b", backend_scheme="http")
    assert deploy(lab) == []
    lab.expose("a", way, bare=REWRITE, sso="true")
    assert deploy(lab, "--log-only") == expected
    if way in DIRECT:
        lab.expose("a", way, bare=REWRITE, sso="true", backend_scheme="https", rewrite_path="/app")
        assert deploy(lab, "--log-only") == []


def test_a_doubt_is_no_warning_and_names_no_harmless_annotation(lab):
    lab.expose("a", bare=REWRITE | HARMLESS)
    lab.expose("b", bare=HARMLESS)

    run = lab.up()

    [event] = lab.events.values()
    assert says(event["message"], A, "rewrite-target", "rewrite-path")
    assert "proxy-body-size" not in run.err
    assert "warning" not in (run.out + run.err).lower()
    assert lab.pic("status").code == 0


@pytest.mark.parametrize(
    ("on_source", "on_service"),
    [
        ({f"{NGINX}backend-protocol": "GRPC"}, {}),
        ({f"{NGINX}ssl-passthrough": "true"}, {}),
        ({}, {"traefik.ingress.kubernetes.io/service.serversscheme": "https"}),
        ({}, {"haproxy.org/server-ssl": "true"}),
        ({}, {"konghq.com/protocol": "grpcs"}),
        ({}, {CONTOUR: "443, 80"}),
        ({}, {GKE: '{"web": "HTTP2"}'}),
        ({}, {"k8s.ngrok.com/app-protocols": '{"web":"HTTPS"}'}),
    ],
)
def test_app_protocol_settles_the_protocol_of_another_controller(lab, on_source, on_service):
    put_service(lab.site, on_service)
    for way in DIRECT:
        lab.expose(way, way, bare=on_source)
    assert deploy(lab) == ["ForeignAnnotation"] * 2

    put_service(lab.site, on_service, appProtocol="https")
    assert deploy(lab, "--log-only") == []


@pytest.mark.parametrize(
    ("annotations", "port", "expected"),
    [
        ({"konghq.com/path": "/app"}, {"appProtocol": "http"}, ["ForeignAnnotation"]),
        ({}, {"appProtocol": "tcp"}, ["AppProtocolIgnored"]),
        ({CONTOUR: "443,https", GKE: '{"web": "HTTP", "https": "HTTPS"}'}, {}, []),
        ({GKE: '{"web": "HTTP"}', "konghq.com/protocol": "http"}, {}, []),
    ],
)
def test_a_service_raises_doubts_only_about_the_port_in_use(lab, annotations, port, expected):
    put_service(lab.site, annotations, **port)
    lab.expose("a")

    assert deploy(lab) == expected


@pytest.mark.parametrize("names", [{}, {"pihole.io/hosts": host("local")}])
def test_a_change_of_class_raises_a_doubt_about_the_unchanged_record(lab, names):
    lab.expose("a", "controller", dns=True, bare=names, enabled="false")
    assert deploy(lab) == []
    lines = lab.lines

    lab.expose("a", dns=True, bare=names)
    assert (deploy(lab), lab.lines) == (["AddressGuess"], lines)
    assert deploy(lab, "--full") == []

    lab.expose("a", dns=True, bare=names | {"pihole.io/target-ip": IP}, sso="true")
    assert deploy(lab) == []


@pytest.mark.parametrize("way", WAYS)
def test_a_new_record_raises_only_its_own_doubt(lab, way):
    lab.expose("a", way, bare=REWRITE)
    deploy(lab)
    lab.expose("a", way, bare=REWRITE, dns=True)

    assert deploy(lab) == (["AddressGuess"] if way == "own" else [])


@pytest.mark.parametrize("writes", range(5))
def test_a_killed_run_and_the_next_one_post_one_event(lab, writes):
    lab.expose("a", bare=REWRITE)
    lab.expose("b", "backends", bare=REWRITE)
    lab.server.luck = Luck(Kill(after=writes, of="write"))
    assert lab.site.up("prod", lab.settings, full=False).code is None
    lab.server.luck = Luck()
    lab.site.cluster.advance(minutes=5)

    assert lab.up().code == 0
    kinds = [event["involvedObject"]["kind"] for event in lab.events.values()]
    assert sorted(kinds) == ["HTTPRoute", "Ingress"]


def test_the_watcher_logs_a_doubt_once_even_if_it_restarts(lab):
    put_service(lab.site, {CONTOUR: "web"})
    lab.expose("a")
    counts = []
    for _ in range(2):
        watcher = Watcher(lab.site, "prod", lab.settings, lambda: lab.up("--log-only"))
        watcher.work("whole")
        counts.append(" ".join(watcher._watching.lines).count(CONTOUR))  # noqa: SLF001 - its log

    assert (counts, len(lab.events)) == ([1, 0], 1)


def test_the_operator_gets_the_same_doubts():
    with new_world() as world:
        world.do(UseOperator())
        events = record_doubts(world.site.cluster)
        put_service(world.site, name="https")
        for step in (Set({"events": True}), Apply("red/a"), Up()):
            world.do(step)

    assert [event["reason"] for event in events.values()] == ["SchemeGuess"]


def test_backend_scheme_takes_each_word_of_app_protocol(lab):
    for number, word in enumerate(SCHEME_ALIASES):
        lab.expose(f"h{number}", backend_scheme=word.upper())

    assert deploy(lab) == []
    for number, scheme in enumerate(SCHEME_ALIASES.values()):
        [target] = lab.server.store.targets_of(lab.ids[host(f"h{number}")])
        assert target["method"] == scheme


@pytest.mark.parametrize("way", WAYS)
@pytest.mark.parametrize("rules", ["allow country NL", "deny path /admin*"])
def test_only_the_run_that_deploys_a_doubtful_rule_shows_it(lab, way, rules):
    lab.expose("a", way, sso="true", rules=rules)

    assert [deploy(lab), deploy(lab)] == [["RuleDoubtful"], []]


def test_a_held_rule_is_doubted_when_it_is_approved(lab):
    lab.expose("a", sso="true")
    deploy(lab)
    lab.expose("a", sso="true", rules="allow country NL")

    [held] = lab.up().report["held"]

    assert deploy(lab, "--acknowledge", held["digest"]) == ["RuleDoubtful"]
