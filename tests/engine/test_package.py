"""The package as a remote component, which is how every generated SDK calls it."""

import json
import re

import pytest

from dev.gateway_api.objects import gateway
from tests.engine.component_project import deploy, manifests, open_project
from tests.engine.records import MANUAL
from tests.support.facts import mentions

TWO = """
{way}(ingresses=[ingress("web", "www", login={login})], {more})
{way}("staff", ingresses=[ingress("wiki", "wiki")])
"""


@pytest.fixture
def public(plane, tools):
    with open_project(plane, tools, ("pangolin-api", "pihole")) as project:
        project.add_package()
        yield project


@pytest.fixture
def project(plane, tools):
    with open_project(plane, tools) as project:
        project.add_package()
        yield project


def two(way="remote", *, login=True, more=""):
    return TWO.format(way=way, login=login, more=more)


@pytest.mark.weekly
def test_two_components_of_the_package_hold_a_dropped_login_and_leave_nothing_behind(public):
    public.write(two())
    shown = public.preview()
    assert {public.child("www"), public.child("wiki", "staff")} <= shown.hosts("create"), (
        shown.printed
    )
    assert mentions("".join(shown.plans), public.stage.host("wiki"), "PUBLIC", "login", "DNS")
    assert deploy(public, www="login", wiki="open").warnings == ()
    assert public.records == ["wiki", "www"]
    assert public.outputs["public"][public.stage.host("www")]["access"] == "login"

    public.write(two(login=False))
    held = public.up()
    assert (held.code, public.published) == (0, {"www": "login", "wiki": "open"}), held.printed
    (digest,) = set(re.findall(r'acknowledge: ("[0-9a-f]+")', "\n".join(held.warnings)))
    public.write(two(login=False, more=f"acknowledge={digest}"))
    assert (public.up().code, public.published) == (0, {"www": "open", "wiki": "open"})

    assert public.destroy().code == 0
    assert (public.published, public.register, public.pihole.lines) == ({}, [], list(MANUAL))


@pytest.mark.weekly
def test_a_python_program_changes_to_the_package_and_back_without_a_step(project):
    project.write(two("expose"))
    assert project.up().code == 0
    before = project.stage.identities()

    for way in ("remote", "expose"):
        project.write(two(way))
        done = project.up()

        # Only the package's own provider comes and goes.
        assert (done.code, {name for _, name in done.steps} - {"default"}) == (0, set()), (
            done.printed
        )
        assert project.stage.identities() == before


@pytest.mark.weekly
def test_a_wrong_argument_fails_with_a_plain_message_and_deletes_no_host(project):
    project.write(two())
    assert project.up().code == 0

    late = 'max_removals=SHOP.id.apply(lambda _: -1), backend_scheme="ftp"'
    for wrong, fact in (('default_tunel="home"', "defaultTunnel"), (late, "backendScheme")):
        project.write(two(more=wrong))
        failed = project.up("--continue-on-error")

        assert failed.code != 0
        assert mentions("".join(failed.complaints), "pic.Exposure('public')", fact), failed.printed
        assert "pic/package" not in failed.printed
        assert project.published == {"www": "login", "wiki": "open"}


@pytest.mark.weekly
def test_the_package_takes_groups_charts_and_routes(project):
    stage, folder = project.stage, project.workspace.path
    stage.plane.install_gateway_api()
    key = f"{stage.name}/public"
    stage.plane.kubectl("create", "--filename=-", input=json.dumps(gateway(key=key)))
    project.settings["gateways"] = [{"gateway": key, "status": "ignore"}]
    (folder / "group.yaml").write_text(manifests(project, "group"))
    (folder / "chart" / "templates").mkdir(parents=True)
    (folder / "chart" / "Chart.yaml").write_text("{apiVersion: v2, name: chart, version: 1.0.0}")
    (folder / "chart" / "templates" / "all.yaml").write_text(manifests(project, "chart"))
    route = json.loads(manifests(project, "alone", "app", ["HTTPRoute"]))
    stage.ingress("unlisted", "unlisted")
    project.write(f"""
        group = k8s.yaml.v2.ConfigGroup("group", files=["group.yaml"], opts=IN_CLUSTER)
        chart = k8s.helm.v4.Chart("chart", chart="./chart", resource_prefix="c", opts=IN_CLUSTER)
        token = "kubernetes:gateway.networking.k8s.io/v1:HTTPRoute"
        alone = pulumi.CustomResource(token, "alone", {route}, IN_CLUSTER)
        remote(ingresses=[group.resources, chart.resources, alone])
    """)
    words = ("group", "group-route", "chart", "chart-route", "alone-route")

    shown = project.preview()

    assert project.child("alone-route") in shown.hosts("create"), shown.printed
    # The id of a new route is unknown, and so is all of the output that has it.
    assert any("incomplete" in it for it in shown.remarks), shown.remarks
    deploy(project, **dict.fromkeys(words, "open"))
