"""Runs examples/component with the installed wheel, and edits it as its team would."""

import re
import shutil
import subprocess

import pytest

from dev.harness.workspace import ROOT, bare_workspace
from tests.engine.component_project import Project
from tests.engine.stage import Cluster, Stage
from tests.support.admin_api import api_of

EXAMPLE = ROOT / "examples" / "component"
HOST = "shop.example.com"
CHILD = f"public/{HOST}"
DEPLOYMENTS = "/apis/apps/v1/namespaces/shop/deployments"
EXPOSURE = "exposure = pic.Exposure("
BLOG = """blog = k8s.networking.v1.Ingress(
    "blog",
    metadata={"namespace": namespace, "annotations": NO_WAIT},
    spec={
        "ingress_class_name": "pangolin",
        "rules": [{"host": "blog.example.com", "http": {"paths": paths}}],
    },
)
"""


@pytest.fixture
def project(plane, tools, tutorial):
    """The example in a folder outside the checkout, and the tutorial's tunnel in `pangolin`."""
    cluster = Cluster(api_of(plane))
    cluster.apply("Namespace", "", "pangolin")
    for file, flags in (
        ("examples/01-one-host/tunnels.yaml", ()),
        ("demos/tutorial-status.yaml", ("--subresource=status",)),
    ):
        text = (ROOT / "dev" / file).read_text().replace("one-host", "pangolin")
        plane.kubectl("apply", "--server-side", *flags, "--filename=-", input=text)
    with bare_workspace(tools, plane.kubeconfig, PULUMI_STACK="shop", PYTHONPATH="") as folder:
        (folder.path / ".venv").unlink()
        (folder.path / ".venv").symlink_to(tutorial.venv)
        # Pulumi lists the packages with pip, which an environment of uv lacks.
        subprocess.run([folder.python, "-m", "ensurepip"], capture_output=True, check=True)
        for name in ("Pulumi.yaml", "__main__.py", "requirements.txt"):
            shutil.copy(EXAMPLE / name, folder.path)
        folder.pulumi("stack", "init", "shop", "--no-select")
        yield Project(Stage(plane, cluster, folder, "shop"), {"tunnel_namespace": "pangolin"})


def edit(project, old, new):
    program = project.workspace.path / "__main__.py"
    text = program.read_text()
    assert text.count(old) == 1, old
    program.write_text(text.replace(old, new))


def of_hosts(answer):
    assert answer.code == 0, answer.printed
    return [step for step in answer.steps if step[1].endswith(".example.com")]


def deploy(project, **published):
    """Run `pulumi up` once: then these hosts are live, and a preview shows no change."""
    done = project.up()
    assert (done.code, project.published) == (0, published), done.printed
    again = project.preview("--expect-no-changes")
    assert (again.code, again.steps) == (0, ()), again.printed
    return done


def versions(project):
    """Return the resourceVersion of each object of the user's in the namespace."""
    cluster = project.stage.cluster
    live = [*cluster.all("Service", "shop"), *cluster.all("Ingress", "shop")]
    live += cluster.api.request("GET", DEPLOYMENTS)["items"]
    return [it["metadata"]["resourceVersion"] for it in live]


def the_object(project):
    (live,) = project.stage.objects()
    return live["metadata"]


@pytest.mark.weekly
def test_the_life_of_a_host_in_the_example(project):
    where = project.workspace.run(".venv/bin/python", "-c", "import pic; print(pic.__file__)")
    assert "site-packages" in where.stdout

    shown = project.preview()
    assert (of_hosts(shown), shown.warnings, shown.remarks) == ([("create", CHILD)], (), ())
    assert deploy(project, shop="login").warnings == ()
    assert project.outputs == {"url": f"https://{HOST}"}
    created = the_object(project)["uid"]

    _a_dropped_login_is_held_until_it_is_acknowledged(project)

    edit(project, "NO_WAIT | {}", "NO_WAIT | LOGIN")
    deploy(project, shop="login")

    edit(project, '"name": "web", "namespace"', '"name": "store", "namespace"')
    deploy(project, shop="login")
    renamed = the_object(project)
    assert (renamed["uid"], renamed["ownerReferences"][0]["name"]) == (created, "store")

    before = versions(project)
    _what_was_changed_by_hand_is_repaired(project)
    _without_the_component_nothing_of_pic_is_left(project)
    assert versions(project) == before

    _a_deleted_ingress_takes_its_host_along(project)

    destroyed = project.destroy()
    assert destroyed.code == 0, destroyed.printed
    assert (project.published, project.register, project.resources) == ({}, [], [])


def _a_dropped_login_is_held_until_it_is_acknowledged(project):
    edit(project, "NO_WAIT | LOGIN", "NO_WAIT | {}")
    held = deploy(project, shop="login")
    (acknowledge,) = set(re.findall(r'acknowledge="[0-9a-f]+"', "\n".join(held.warnings)))

    before = versions(project)
    edit(project, "[shop, service]", f"[shop, service], {acknowledge}")
    assert of_hosts(deploy(project, shop="open")) == [("update", CHILD)]
    assert versions(project) == before
    edit(project, f", {acknowledge}", "")


def _what_was_changed_by_hand_is_repaired(project):
    cluster, key = project.stage.cluster, ("PangolinResource", "shop", the_object(project)["name"])
    cluster.patch(*key, {"spec": {"httpConfig": {"sso": False}}})
    deploy(project, shop="login")

    cluster.delete(*key)
    deploy(project, shop="login")


def _without_the_component_nothing_of_pic_is_left(project):
    program = project.workspace.path / "__main__.py"
    whole = program.read_text()
    assert project.register != []

    program.write_text(whole.partition(EXPOSURE)[0])
    done = project.up()

    assert (of_hosts(done), project.published, project.register) == ([("delete", CHILD)], {}, [])
    program.write_text(whole)


def _a_deleted_ingress_takes_its_host_along(project):
    edit(project, EXPOSURE, BLOG + EXPOSURE)
    edit(project, "[shop, ", "[shop, blog, ")
    assert (project.up().code, project.published) == (0, {"shop": "login", "blog": "open"})

    edit(project, BLOG, "")
    edit(project, "[shop, blog, ", "[shop, ")
    assert of_hosts(project.preview()) == [("delete", "public/blog.example.com")]
    deploy(project, shop="login")
