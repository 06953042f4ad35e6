"""pic names its annotations on a route that is no source, and does not apply them."""

import json

import pytest

from dev.gateway_api.objects import gateway, route
from pic.model.notices import Reason
from pic.planning.sources.annotations import PREFIX
from pic.report.event_texts import build_warning_texts
from pic.watch.inputs.store import pack_object
from tests.support import reviews, routes
from tests.support.controllers import ADDRESS, HOST, PORTS, TRAEFIK, stack_with_traefik
from tests.support.fakes import run_pic
from tests.support.wording import says

pytestmark = pytest.mark.slow

OPEN = ("open", ADDRESS)
SSO, ENABLED, REGISTER = f"{PREFIX}sso", f"{PREFIX}enabled", "pihole.io/register"
LOOK_ALIKES = [f"{PREFIX}allowed-emails", "pangolin.io/sso", "pangolin.io/auth-secret", "sso"]


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        stack.exposed(spec={"rules": [{"host": HOST}]})
        yield stack


def make_route(name, host=HOST, **metadata):
    rule = {"kind": "Rule", "match": f"Host(`{host}`)", "services": [{"name": "web", "port": 80}]}
    return reviews.thing(
        "traefik.io/v1alpha1", "IngressRoute", name, {"routes": [rule]}, **metadata
    )


def put_route(stack, annotations, namespace="red", **others):
    body = make_route("app", annotations=annotations, **others)
    stack.site.put("IngressRoute", namespace, "app", body)


def list_warnings(report):
    notices = reviews.told(report, "ObjectIgnored")
    return [message for level, _, message in notices if level == "Warning"]


def test_a_hold_names_the_annotation_and_its_approval_does_not_silence_it(stack):
    put_route(stack, {SSO: "true"})

    held = stack.held()["shared"]
    assert says(held["reason"], SSO, "no effect", "Ingress red/web")
    assert (stack.up(), stack.route()) == (8, None)
    assert (stack.up(acknowledge=held["digest"]), stack.route()) == (0, OPEN)
    idle = stack.pic("up", "--yes")
    assert SSO in idle.out + idle.err


def test_following_the_advice_protects_the_host_and_ends_the_warning(stack):
    stack.exposed(sso="true")
    put_route(stack, {})

    assert (stack.up(), stack.route(), list_warnings(stack.diff())) == (0, ("login", ADDRESS), [])


@pytest.mark.parametrize("name", ["sso-roles", "block-access"])
def test_the_offer_for_a_second_ingress_names_its_annotation(stack, name):
    stack.up()
    stack.ingress("red/web2", **{name: "true"})

    assert says(stack.notices()["SharedUnapproved"], name, varying={"[0-9a-f]{16}": "DIGEST"})
    assert (stack.up(), stack.route()) == (6, OPEN)


@pytest.mark.parametrize("key", [*LOOK_ALIKES, REGISTER, "pi.hole/register"])
def test_a_further_key_is_named_and_changes_no_digest_and_no_approval(stack, key):
    put_route(stack, {}, "blue")
    digest = stack.held()["shared"]["digest"]
    put_route(stack, {key: "true"}, "blue")
    assert stack.held()["shared"]["digest"] == digest
    put_route(stack, {}, "blue")
    stack.up(acknowledge=digest)

    put_route(stack, {key: "true"}, "blue")

    (warning,) = list_warnings(stack.diff())
    assert f"has {key}," in warning
    assert "SharedUnapproved" not in stack.notices()
    assert (stack.up(), stack.route()) == (0, OPEN)


@pytest.mark.parametrize("key", [*LOOK_ALIKES, f"{PREFIX}sticky-session"])
def test_a_served_ingress_is_not_called_local(stack, key):
    stack.ingress("red/web2", theirs={key: "true"})

    notices = stack.notices()
    assert f"has {key}," in notices["ObjectIgnored"]
    assert "UnknownAnnotation" not in notices


@pytest.mark.parametrize(
    ("annotations", "labels", "remedy"),
    [
        ({}, {SSO: "true"}, "Ingress red/web"),
        ({ENABLED: "false"}, {}, "another host"),
        ({f"{PREFIX}tcp-ports": "22"}, {}, "Service"),
    ],
)
def test_the_warning_has_the_remedy_for_its_key(stack, annotations, labels, remedy):
    put_route(stack, annotations, labels=labels)

    (warning,) = list_warnings(stack.diff())
    assert says(warning, *annotations, *labels, remedy)


def test_an_annotation_that_has_an_effect_gets_no_warning(stack):
    put_route(stack, {ENABLED: "true"}, "blue")
    stack.ingress("red/web2", theirs={REGISTER: "true"})
    backend = {"service": {"name": "web", "port": {"number": 80}}}
    stack.exposed("red/other", "b.example.com", sso="false", spec={"defaultBackend": backend})

    assert (list_warnings(stack.diff()), stack.up(), stack.route()) == ([], 0, OPEN)


def test_a_host_that_is_kept_for_an_error_warns_only_of_its_other_route(stack):
    stack.up()
    stack.exposed(path_regex="perhaps")
    stack.ingress("red/web2", sso="true")

    (warning,) = list_warnings(stack.diff())
    assert warning.startswith("Ingress red/web2 ")


@pytest.mark.parametrize("key", [ENABLED, REGISTER])
def test_a_run_warns_of_an_ingress_route_without_an_ingress(stack, key):
    stack.up()
    put_route(stack, {key: "true"}, host="b.example.com")

    run = stack.pic("up", "--yes")

    assert "IngressRoute red/app" in run.out + run.err
    assert (run.code, stack.route("b.example.com")) == (0, None)


@pytest.mark.parametrize("key", [*LOOK_ALIKES, REGISTER])
def test_the_watcher_keeps_enough_of_a_route_for_the_same_warning(stack, key):
    body = make_route("red/app", annotations={key: "true", "note": "private"})
    packed = pack_object("IngressRoute", body)
    stack.site.put("IngressRoute", "red", "app", json.loads(packed))

    assert f"has {key}," in stack.notices()["ObjectIgnored"]
    assert b"private" not in packed


@pytest.mark.parametrize("namespace", ["apps/", ""])
def test_files_get_one_warning_in_a_plan_and_in_a_review(capsys, tmp_path, monkeypatch, namespace):
    monkeypatch.chdir(tmp_path)
    others = [
        reviews.ingress(f"{namespace}a", "traefik", annotations={ENABLED: "true"}),
        reviews.thing("v1", "Service", "edge/traefik", {"ports": PORTS}),
    ]
    base = [*others, make_route(f"{namespace}app")]
    branch = [*others, make_route(f"{namespace}app", annotations={SSO: "true"})]
    flags = ["--config", f"controllers={json.dumps([TRAEFIK])}", "--config", "tenants=one"]

    (warning,) = list_warnings(reviews.plan(capsys, branch, *flags))

    assert f"{SSO}, which has no effect on {HOST}" in warning
    reviews.write("base", {"all.yaml": base})
    sides = "--manifests", "branch", "--base", "base"
    _, out, _ = run_pic(capsys, "diff", "--offline", *sides, *flags, "--output", "json")
    assert list_warnings(json.loads(out)) == [warning]


def test_an_http_route_that_has_not_opted_in_is_named():
    world = routes.World(gateways=[routes.THROUGH])
    admin = routes.with_metadata(route(), name="admin", uid="admin")

    world.see(
        routes.annotated(gateway(), enabled="false"),
        routes.annotated(route(), enabled="true"),
        routes.annotated(admin, sso="true"),
    )

    (warning,) = (found for found in world.plan.notices if found.reason is Reason.OBJECT_IGNORED)
    assert says(warning.message, "HTTPRoute apps/admin", SSO, "HTTPRoute apps/web")


def test_the_source_gets_the_event_for_an_ingress_route():
    controller = TRAEFIK | {"service": "edge/traefik:80"}
    world = routes.World(controllers=[controller], hostPolicy={"apps": [HOST]})

    world.see(
        reviews.thing("v1", "Service", "edge/traefik", {"ports": PORTS}),
        reviews.ingress("apps/a", "traefik", uid="1", annotations={ENABLED: "true"}),
        make_route("apps/app", annotations={REGISTER: "true"}),
    )

    events = build_warning_texts(world.plan.notices, world.snapshot.ingresses)
    assert [event.ingress.name for event in events if REGISTER in event.message] == ["a"]
