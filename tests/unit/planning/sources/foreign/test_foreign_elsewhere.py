"""Tests protection that a source has elsewhere, and that `--from` agrees with a plan."""

import json
from pathlib import Path

import pytest

from dev.gateway_api.objects import HOST, Object, gateway, named, route
from pic.model.notices import Reason
from pic.model.plan import Plan
from pic.planning.explain import moving
from pic.planning.sources.annotations import PREFIX
from pic.report.explain import move_report
from pic.snapshot import assemble
from tests.support.fakes import run_pic
from tests.support.routes import THROUGH, World, ingress, with_metadata
from tests.support.wording import says

PORT = "tcp:15432"
SSO, NO_SSO = {f"{PREFIX}sso": "true"}, {f"{PREFIX}sso": "false"}
INTERNAL = {"service.beta.kubernetes.io/azure-load-balancer-internal": "true"}
NEWT = {"newt-sidecar/auth-sso": "true"}
NGINX = {"nginx.ingress.kubernetes.io/auth-url": "x"}


def having(body: Object, *annotations: dict[str, str]) -> Object:
    return with_metadata(body, annotations={k: v for it in annotations for k, v in it.items()})


def backend(*annotations: dict[str, str]) -> Object:
    return having(named("Service", "apps/web", {"ports": [{"port": 80}]}), *annotations)


def database(*annotations: dict[str, str], ranges: object = None) -> Object:
    spec = {"ports": [{"port": 5432}], "loadBalancerSourceRanges": ranges}
    ports = {f"{PREFIX}tcp-ports": "15432:5432"}
    return having(named("Service", "apps/db", spec), ports, *annotations)


def world(**values: object) -> World:
    return World(targets="pangolin-api", portPolicy={"apps": [PORT]}, **values)


def planned(*objects: Object, **values: object) -> Plan:
    """Return the plan, which is also that of a snapshot file."""
    place = world(**values)
    place.see(*objects)
    return place.plan


def moved(name: str, *objects: Object, **values: object) -> moving.Moves:
    place = world(**values)
    snapshot = assemble.build_snapshot(place.raw(*objects))
    return moving.plan_migrations(snapshot, moving.find_controller(name), place.config.settings)


def warnings(plan: Plan) -> list[str]:
    return [it.message for it in plan.notices if it.reason is Reason.FOREIGN_PROTECTION]


@pytest.mark.parametrize(
    ("body", "key"),
    [
        (database(ranges=["192.0.2.0/24"]), "spec.loadBalancerSourceRanges"),
        (database(INTERNAL), *INTERNAL),
        (database(NEWT), *NEWT),
    ],
)
@pytest.mark.parametrize(
    ("setting", "is_open", "is_told"),
    [(None, False, True), ("warn", True, True), ("hold", False, True), ("ignore", True, False)],
)
def test_a_port_loses_no_protection_in_silence(body, key, setting, is_open, is_told) -> None:
    plan = planned(body, foreignProtection=setting)

    assert [it.host for it in plan.resources] == [PORT] * is_open
    assert [key in it.message and it.host for it in plan.notices] == [PORT] * is_told


@pytest.mark.parametrize(
    "body",
    [
        database(ranges=[]),
        database(ranges=["0.0.0.0/0"]),
        database(NO_SSO, INTERNAL, ranges=["192.0.2.0/24"]),
        database({"newt-sidecar/enabled": "false"}),
    ],
)
def test_a_port_that_is_meant_for_everyone_opens_without_a_notice(body: Object) -> None:
    plan = planned(body, foreignProtection="hold")

    assert ([it.host for it in plan.resources], plan.notices) == ([PORT], ())


def test_ranges_that_are_no_list_open_no_port() -> None:
    plan = planned(database(ranges="192.0.2.0/24"))

    assert (plan.resources, [it.reason for it in plan.notices]) == ((), [Reason.INVALID_OBJECT])


@pytest.mark.parametrize("sources", [[ingress()], [gateway(), route()]], ids=["ingress", "route"])
@pytest.mark.parametrize("key", [*NEWT, "konghq.com/plugins", "cloud.google.com/backend-config"])
def test_what_protects_a_backend_holds_its_new_host(sources: list[Object], key: str) -> None:
    plan = planned(*sources, backend({key: "true"}), foreignProtection="hold")

    [warning] = warnings(plan)
    assert plan.resources == ()
    assert says(warning, key, "apps/web")


@pytest.mark.parametrize("written", [INTERNAL, NGINX, {"newt-sidecar/enabled": "false"}])
def test_what_never_protected_a_host_at_its_backend_is_no_loss(written: dict[str, str]) -> None:
    assert planned(ingress(), backend(written)).notices == ()


CORELYR, P3L1 = {f"{PREFIX}resource-id": "7"}, {"pangolin.p3l1.de/site": "home"}
POLICY = named(
    "SecurityPolicy",
    "apps/login",
    {"targetRef": {"kind": "HTTPRoute", "name": "web"}, "oidc": True},
)
TWIN = with_metadata(ingress(), name="twin")


@pytest.mark.parametrize(
    ("name", "objects", "values", "is_lost"),
    [
        ("nginx", [having(ingress(), NGINX)], {}, True),
        ("nginx", [having(ingress(), NGINX, SSO)], {}, False),
        ("nginx", [having(ingress(), NGINX)], {"defaultLogin": True}, False),
        ("nginx", [having(ingress(), NGINX, {f"{PREFIX}rules": "?"})], {}, False),
        ("nginx", [having(ingress(), NGINX), having(TWIN, NGINX, SSO)], {}, False),
        ("kong", [having(ingress(), {"konghq.com/tags": "a", "pangolin.io/auth": "1"})], {}, True),
        ("corelyr", [having(ingress(), CORELYR)], {}, True),
        ("corelyr", [having(ingress(), {f"{PREFIX}ssl": "true"})], {}, True),
        ("corelyr", [having(ingress(), CORELYR, NO_SSO)], {}, False),
        ("newt-sidecar", [gateway(), having(route(), NEWT)], {}, True),
        ("newt-sidecar", [having(gateway(), SSO), having(route(), NEWT)], {}, False),
        ("newt-sidecar", [gateway(), having(route(), {"newt-sidecar/enabled": "false"})], {}, True),
        (
            "newt-sidecar",
            [gateway(), having(route(), {"newt-sidecar/name": "a"}), POLICY],
            {},
            True,
        ),
        ("newt-sidecar", [database(NEWT)], {"defaultLogin": True}, True),
        (
            "home-operations",
            [gateway(), having(route(), {"pangolin-operator/rules": "x"})],
            {},
            True,
        ),
        ("p3l1", [gateway(), having(route(), P3L1)], {}, True),
        ("p3l1", [gateway(), having(route(), P3L1, {"pangolin.p3l1.de/sso": "true"})], {}, False),
        ("p3l1", [gateway(), having(route(), P3L1, {"pangolin.p3l1.de/sso": "false"})], {}, False),
    ],
)
def test_a_move_says_what_the_plan_says(name, objects, values, is_lost) -> None:
    place = world(**values)
    place.see(*objects, backend())

    moves = moved(name, *objects, backend(), **values).moves

    assert moves
    assert (any(it.exposes for it in moves), bool(warnings(place.plan))) == (is_lost, is_lost)


def test_a_route_that_leads_through_its_gateway_keeps_its_policy() -> None:
    objects = gateway(), having(route(), {"newt-sidecar/name": "a"}), POLICY

    [move] = moved("newt-sidecar", *objects, gateways=[THROUGH]).moves

    assert not move.exposes


@pytest.mark.parametrize(("name", "body"), [("corelyr", ingress()), ("p3l1", route())])
def test_a_move_knows_of_a_default_login_without_any_annotation(name: str, body: Object) -> None:
    moves = moved(name, body)

    assert ([it.exposes for it in moves.moves], moves.others) == ([True], 0)


def test_a_slip_in_a_health_check_is_no_sign_of_another_controller() -> None:
    plan = planned(having(ingress(), {f"{PREFIX}healthcheck-path": "/up"}), backend())

    [notice] = plan.notices
    assert notice.reason is Reason.FOREIGN_ANNOTATION
    assert f"{PREFIX}health-check-path" in notice.message


def test_a_move_shows_other_tools_and_mistakes_of_an_ingress_of_the_class() -> None:
    body = having(ingress(), {"pangolin.io/auth": "true", f"{PREFIX}tunel-name": "a"})
    body = {**body, "spec": {**body["spec"], "ingressClassName": "traefik"}}

    text = move_report.render_text(moved("traefik", body))

    assert says(text, "pangolin.io/auth", "tunel-name")


def test_a_move_reads_routes_and_services_whatever_the_sources_are(
    capsys: pytest.CaptureFixture[str], tmp_path: Path
) -> None:
    exposed = {"newt-sidecar/full-domain": "other.example.com"}
    items = [
        {**having(route(), NEWT), "apiVersion": "gateway.networking.k8s.io/v1"},
        {**with_metadata(backend(NEWT, exposed), name="other"), "apiVersion": "v1"},
    ]
    (tmp_path / "all.yaml").write_text("\n---\n".join(map(json.dumps, items)))
    words = "plan", "--offline", "--manifests", str(tmp_path), "--from", "newt-sidecar"

    listed = json.loads(run_pic(capsys, *words, "--output", "json")[1])["ingresses"]
    text = run_pic(capsys, *words)[1]

    assert [(it["kind"], it["hosts"], it["becomesPublic"]) for it in listed] == [
        ("Service", [], False),
        ("HTTPRoute", [HOST], True),
    ]
    assert says(listed[0]["problems"][0])
    assert says(text, "newt-sidecar", "pic:gateways")


def test_a_move_does_not_take_a_snapshot_without_routes_for_a_cluster_without_any(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    (tmp_path / "stacks").mkdir()
    (tmp_path / "stacks" / "Pulumi.prod.yaml").write_text("config: {}")
    monkeypatch.chdir(tmp_path)

    code, _, error = run_pic(capsys, "plan", "--snapshot", "cluster.json", "--from", "p3l1")

    assert (code, "sources=ingress,httproute" in error) == (2, True)


ALB = "alb.ingress.kubernetes.io/"
FACING = {f"{ALB}scheme": "internet-facing"}
DISABLE_SSO = "gateway.pangolin.net/disable-sso"
ALICLOUD = "service.beta.kubernetes.io/alicloud-loadbalancer-address-type"


@pytest.mark.parametrize(
    ("objects", "is_held"),
    [
        ([ingress(), backend({"traefik.ingress.kubernetes.io/service.middlewares": "a"})], True),
        ([ingress(), backend({"beta.cloud.google.com/backend-config": '{"default": "a"}'})], True),
        ([having(ingress(), {f"{ALB}target-type": "ip"})], True),
        ([having(ingress(), FACING, {f"{ALB}conditions.web": '[{"field": "source-ip"}]'})], True),
        ([having(ingress(), FACING, {f"{ALB}conditions.web": '[{"field": "other"}]'})], False),
        ([database({f"{ALB}target-type": "ip"})], False),
        ([database({ALICLOUD: "intranet"})], True),
        ([gateway(), having(route(), {DISABLE_SSO: "false"})], True),
        ([gateway(), having(route(), {DISABLE_SSO: "yes"})], True),
        ([gateway(), having(route(), {DISABLE_SSO: "true"})], False),
        ([having(gateway(), {DISABLE_SSO: "false"}), route()], True),
    ],
)
def test_defaults_conditions_and_older_keys_protect_too(objects, is_held) -> None:
    plan = planned(*objects, foreignProtection="hold")

    assert (bool(warnings(plan)), not plan.resources) == (is_held, is_held)
