"""`pic.Exposure` in a user's program, with Pangolin's API and Pi-hole, and with groups of objects.

tests/installed has the story of the operator target.
"""

import json
import re

import pytest

from dev.gateway_api.objects import gateway
from tests.engine.component_project import deploy, manifests, open_project
from tests.engine.records import MANUAL
from tests.support.facts import mentions
from tests.support.pangolin_api import Caller

BOTH = """
expose(ingresses=[ingress("web", "www", login={login}), ingress("blog", "blog")], {more})
"""
WEB = ("Ingress", "web")


@pytest.fixture
def project(plane, tools):
    with open_project(plane, tools) as project:
        yield project


@pytest.fixture
def public(plane, tools):
    with open_project(plane, tools, ("pangolin-api", "pihole")) as project:
        yield project


def resource_of(project, word):
    rows = project.pangolin.store.resources
    (number,) = (it for it, row in rows.items() if row["fullDomain"] == project.stage.host(word))
    return f"/resource/{number}"


def test_the_life_of_hosts_in_pangolin_and_pihole(public):
    host = public.stage.host("www")
    public.write(BOTH.format(login=True, more=""))
    shown = public.preview()
    assert {public.child("www"), public.child("blog")} <= shown.hosts("create"), shown.printed
    assert (public.published, public.records) == ({}, [])
    assert mentions(shown.plans[0], host, "PUBLIC", "login", "DNS", "/ →")

    deploy(public, www="login", blog="open")
    assert public.records == ["blog", "www"]
    assert public.outputs["public"][host] == {
        "url": f"https://{host}",
        "access": "login",
        "namespace": public.stage.name,
        "sources": [f"Ingress/{public.stage.name}/web"],
    }

    before, dashboard = public.versions(WEB), Caller(public.pangolin)
    dashboard("POST", resource_of(public, "www"), {"sso": False})
    dashboard("DELETE", resource_of(public, "blog"))
    public.pihole.lines = [line for line in public.pihole.lines if host not in line]
    assert (public.published, public.records) == ({"www": "open"}, ["blog"])
    deploy(public, www="login", blog="open")
    assert (public.records, public.versions(WEB)) == (["blog", "www"], before)

    public.write(BOTH.format(login=False, more=""))
    held = deploy(public, www="login", blog="open")
    (acknowledge,) = set(re.findall(r'acknowledge="[0-9a-f]+"', "\n".join(held.warnings)))
    public.write(BOTH.format(login=False, more=acknowledge))
    deploy(public, www="open", blog="open")

    destroyed = public.destroy()
    assert destroyed.code == 0, destroyed.printed
    assert (public.published, public.register, public.pihole.lines) == ({}, [], list(MANUAL))


@pytest.mark.weekly
def test_two_components_coexist_and_the_first_keeps_a_host_that_both_want(public):
    first = 'expose(ingresses=[ingress("web", "www", login=True)])'
    public.write(first, 'expose("staff", ingresses=[ingress("wiki", "wiki")])')
    deploy(public, www="login", wiki="open")

    public.write(first, 'expose("staff", ingresses=[ingress("wiki", "wiki", "www")])')
    done = deploy(public, www="login", wiki="open")
    assert any("HostConflict" in it and public.stage.host("www") in it for it in done.warnings)
    assert list(public.outputs["staff"]) == [public.stage.host("wiki")]

    public.write(first)
    deploy(public, www="login")
    assert public.records == ["www"]


@pytest.mark.weekly
def test_an_ingress_that_moves_to_another_component_keeps_its_login(public):
    wiki, shop = 'ingress("wiki", "wiki")', 'ingress("shop", "shop")'
    protected, opened = 'ingress("web", "www", login=True)', 'ingress("web", "www")'
    public.write(f"expose(ingresses=[{shop}, {protected}])", f'expose("staff", ingresses=[{wiki}])')
    deploy(public, shop="open", www="login", wiki="open")

    public.write(f"expose(ingresses=[{shop}])", f'expose("staff", ingresses=[{wiki}, {opened}])')
    assert (public.up().code, "www" in public.published) == (0, False)
    done = deploy(public, shop="open", www="login", wiki="open")

    assert any('acknowledge="' in it and public.stage.host("www") in it for it in done.warnings)


@pytest.mark.weekly
def test_the_ingresses_and_routes_of_a_config_group_and_of_a_chart_are_exposed(project):
    stage, folder = project.stage, project.workspace.path
    stage.plane.install_gateway_api()
    key = f"{stage.name}/public"
    stage.plane.kubectl("create", "--filename=-", input=json.dumps(gateway(key=key)))
    project.settings["sources"] = ["ingress", "httproute"]
    project.settings["gateways"] = [{"gateway": key, "status": "ignore"}]
    (folder / "group.yaml").write_text(manifests(project, "group"))
    (folder / "chart" / "templates").mkdir(parents=True)
    (folder / "chart" / "Chart.yaml").write_text("{apiVersion: v2, name: chart, version: 1.0.0}")
    (folder / "chart" / "templates" / "all.yaml").write_text(manifests(project, "chart"))
    stage.ingress("unlisted", "unlisted")
    (folder / "bare.yaml").write_text(manifests(project, "bare", "app", ["HTTPRoute"]))
    program = """
        group = k8s.yaml.v2.ConfigGroup("group", files=["group.yaml"], opts=IN_CLUSTER)
        bare = k8s.yaml.v2.ConfigFile("bare", file="bare.yaml", opts=IN_CLUSTER)
        chart = k8s.helm.v4.Chart("chart", chart="./chart", resource_prefix="c", opts=IN_CLUSTER)
        expose(ingresses=[group, bare, chart])
    """
    project.write(program)
    words = ("group", "group-route", "chart", "chart-route", "bare-route")

    shown = project.preview()

    assert {project.child("group"), project.child("chart")} <= shown.hosts("create"), shown.printed
    # Pulumi tells a preview nothing about a new route in a group.
    assert any("bare" in it for it in shown.remarks), shown.remarks
    deploy(project, **dict.fromkeys(words, "open"))

    (folder / "group.yaml").write_text(manifests(project, "group", kinds=["Service", "Ingress"]))
    deploy(project, **dict.fromkeys(set(words) - {"group-route"}, "open"))

    (folder / "odd.yaml").write_text(manifests(project, "odd", "app", ["HTTPRoute"]))
    odd = 'k8s.yaml.v2.ConfigFile("odd", file="odd.yaml", resource_prefix="o", opts=IN_CLUSTER)'
    project.write(program.replace("[group, ", f"[{odd}, group, "))
    assert mentions("".join(project.up().complaints), "odd", "resource_prefix")
    assert len(project.published) == 4


@pytest.mark.weekly
def test_a_block_that_was_lifted_by_hand_comes_back_although_no_list_shows_it(public):
    block = {"pangolin.ingress.k8s.io/block-access": "true"}
    public.write(f'expose(ingresses=[ingress("web", "www", annotations={block})])')
    assert public.up().code == 0
    blocked = public.published

    Caller(public.pangolin)("POST", resource_of(public, "www"), {"blockAccess": False})
    assert public.published == {"www": "open"} != blocked

    deploy(public, **blocked)
