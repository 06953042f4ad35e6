"""Tests that `pic.Exposure` loses no host to bad input, unknown values or Pulumi's other verbs."""

import json
import re
import shlex
import shutil
from pathlib import Path

import pytest
import yaml

from dev.harness.faults import Fault
from pic.model.resource_types import COMPONENT_TYPE
from tests.engine.component_project import open_project
from tests.engine.stage import Cluster
from tests.support.admin_api import api_of
from tests.support.facts import mentions

pytestmark = pytest.mark.weekly

WEB = 'web = ingress("web", "www", "api", login=True)'
EXPOSE = "expose(ingresses=[web])"
BOTH = {"www": "login", "api": "login"}
# In a preview, what `later` returns is unknown.
LATER = """
    new = k8s.core.v1.ConfigMap("new", metadata=metadata("new"), opts=IN_CLUSTER)
    def later(value):
        return new.id.apply(lambda _: value)
"""
OTHER_CLUSTER = "11111111-2222-3333-4444-555555555555"


@pytest.fixture(scope="module")
def deployed(plane, tools, tmp_path_factory):
    """Provide one deployed stack for all tests that must change nothing."""
    kubeconfig = shutil.copy(plane.kubeconfig, tmp_path_factory.mktemp("cluster"))
    with open_project(plane, tools, ("pangolin-api", "pihole"), KUBECONFIG=kubeconfig) as project:
        deploy(project, WEB, EXPOSE)
        assert (project.published, project.records) == (BOTH, ["api", "www"])
        yield project


@pytest.fixture
def untouched(deployed):
    """Provide that stack with its program, and check that the test leaves it as it was."""
    deployed.write(WEB, EXPOSE)
    before, state = all_of_pic(deployed), deployed.state_file.read_bytes()
    yield deployed
    after = all_of_pic(deployed)
    deployed.state_file.write_bytes(state)
    assert after == before


def deploy(project, *program, **env):
    project.write(*program)
    answer = project.up(**env)
    assert answer.code == 0, answer.printed
    return answer


def all_of_pic(project):
    """Return what is live, and what the state has of the component."""
    ours = (it for it in project.resources if COMPONENT_TYPE in it["urn"])
    return {
        "live": live(project),
        "state": {it["urn"]: (it.get("id"), it.get("outputs")) for it in ours},
    }


def live(project):
    maps = project.stage.cluster.all("ConfigMap", project.stage.name)
    return {
        "published": project.published,
        "objects": project.stage.identities(),
        "records": project.pihole and project.records,
        "register": {
            it["metadata"]["name"]: it["metadata"]["uid"]
            for it in maps
            if it["metadata"]["name"] in project.register
        },
    }


def refusal(answer):
    """Return the message of a run that pic has stopped."""
    assert answer.code != 0, answer.printed
    assert not is_crash(answer), answer.printed
    assert answer.hosts("delete") == set()
    (message,) = (it for it in answer.complaints if "pic.Exposure(" in it)
    return message


def is_crash(answer):
    """Say whether the user sees a stack trace or a warning of Python."""
    shown = (it for it in answer.printed.splitlines() if '"severity":"debug"' not in it)
    return bool(re.search("Traceback|panic|never awaited|never retrieved", "".join(shown)))


def changes(answer):
    """Return all steps that change something, those of the register included."""
    assert answer.code == 0, answer.printed
    steps = (it["resourcePreEvent"]["metadata"] for it in events(answer, "resourcePreEvent"))
    quiet = ("same", "read", "refresh")
    return sorted(
        (it["op"], it["urn"].rpartition("::")[2]) for it in steps if it["op"] not in quiet
    )


def events(answer, *kinds):
    lines = (it for it in answer.printed.splitlines() if it.startswith('{"sequence"'))
    return [it for it in map(json.loads, lines) if it.keys() & set(kinds)]


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ("max_removals=service.id.apply(lambda _: 'many')", "max_removals"),
        (f"cluster_id={OTHER_CLUSTER!r}", OTHER_CLUSTER),
        ("targets=['pangolin-api']", "pihole"),
    ],
    ids=["wrong output", "wrong cluster", "without pihole"],
)
def test_a_bad_argument_is_refused(untouched, arguments, words):
    untouched.write(WEB, f"expose(ingresses=[web], {arguments})")

    message = refusal(untouched.up())

    assert words in message
    assert "pic:" not in message, "a component has arguments, and no configuration"


def test_a_state_that_pic_cannot_read_fails_the_run(untouched, tmp_path):
    elsewhere = f'os.environ["PULUMI_BACKEND_URL"] = "file://{tmp_path}"'
    untouched.write(elsewhere, WEB, EXPOSE)

    assert "PULUMI_BACKEND_URL" in refusal(untouched.up())


def test_a_kubeconfig_that_was_switched_is_refused(untouched, plane, other_plane):
    kubeconfig = untouched.workspace.extra["KUBECONFIG"]
    shutil.copy(other_plane.kubeconfig, kubeconfig)
    try:
        answer = untouched.up()
    finally:
        shutil.copy(plane.kubeconfig, kubeconfig)

    assert untouched.stage.cluster.id in refusal(answer)


def test_an_ingress_of_another_cluster_is_refused(untouched, other_plane):
    # The same namespace and name as one of this cluster, which must not pass for it.
    program = f"""
        other = ResourceOptions(
            provider=k8s.Provider("other", kubeconfig="{other_plane.kubeconfig}")
        )
        space = k8s.core.v1.Namespace("space", metadata={{"name": NAMESPACE}}, opts=other)
        far = k8s.networking.v1.Ingress(
            "far",
            metadata=metadata("web"),
            spec=web.spec,
            opts=other.merge(ResourceOptions(depends_on=[space])),
        )
        expose(ingresses=[far])
    """
    untouched.write(WEB, program)

    ids = Cluster(api_of(other_plane)).id, untouched.stage.cluster.id
    assert mentions(refusal(untouched.up()), *ids)


def test_a_failed_ingress_neither_panics_the_engine_nor_leaves_a_lock(untouched):
    untouched.write(WEB, 'expose(ingresses=[web, ingress("bad", "No_Host")])')

    answer = untouched.up("--continue-on-error")

    assert (answer.code, answer.hosts("delete")) == (1, set())
    assert not is_crash(answer), answer.printed
    assert list((untouched.workspace.state / ".pulumi" / "locks").rglob("*.json")) == []


@pytest.mark.parametrize(
    "program",
    [
        "rename, host = host, lambda word: later(rename(word))\n" + f"{WEB}\n{EXPOSE}",
        "named, metadata = metadata, lambda *it: {**named(*it), 'name': later(it[0])}\n"
        f"{WEB}\n{EXPOSE}",
        f"{WEB}\nexpose(ingresses=later([web]))",
        f"{WEB}\nexpose(ingresses=[web], namespaces=[later(NAMESPACE)])",
        f"{WEB}\ncluster = k8s.Provider('new', kubeconfig=later(os.environ['KUBECONFIG']))\n"
        + EXPOSE,
    ],
    ids=["host", "name", "ingresses", "argument", "kubeconfig"],
)
def test_an_unknown_value_previews_no_deletion(untouched, program):
    untouched.write(LATER, program)

    steps = changes(untouched.preview())

    assert ("create", "new") in steps
    ours = {(op, name) for op, name in steps if name.startswith("public/")}
    # The engine takes all that has an unknown provider for updated.
    assert {(op, name) for op, name in ours if op != "update" or ".example" in name} == set()


def test_a_new_parent_and_a_new_name_need_the_alias(plane, tools):
    def program(name, *options):
        return f"""
            {WEB}
            group = pulumi.ComponentResource("acme:index:Group", "group")
            opts = ResourceOptions(protect=True, {", ".join(options)})
            expose("{name}", ingresses=[web], opts=opts)
        """

    with open_project(plane, tools, ("pangolin", "pihole")) as project:
        deploy(project, program("public"))
        before = live(project)

        for name in ("public", "renamed"):
            project.write(program(name, "parent=group"))
            advice = refusal(project.up())
            assert live(project) == before

            # Without a preview, the state has both components by now.
            for command in re.findall(r"pulumi (state delete .*?'.*?')", advice):
                project.workspace.pulumi(*shlex.split(command), "--yes")
            alias = re.search(r"aliases=\[.*?\]", advice)[0]
            steps = changes(deploy(project, program(name, "parent=group", alias)))

            assert {op for op, _ in steps} <= {"update"}, steps
            assert live(project) == before
            assert len(project.outputs[name]) == len(BOTH)

        project.write(program("renamed", "parent=group"))
        assert changes(project.preview()) == []


def test_protect_keeps_the_component_but_lets_a_host_go(plane, tools):
    protected = "expose(ingresses=[web], opts=ResourceOptions(protect=True))"
    fewer = WEB.replace(', "api"', "")
    with open_project(plane, tools, ("pangolin", "pihole")) as project:
        # What protects the hosts must not damage the state when one of them fails.
        for method in ("PATCH", "PUT"):
            project.pihole.inject(Fault("answer", method=method, status=400, times=99))
        project.write(WEB, protected)
        answer = project.up("--continue-on-error")
        assert (answer.code, is_crash(answer)) == (1, False), answer.printed
        project.pihole.heal()

        deploy(project, fewer, protected)
        before = live(project)
        assert (before["published"], before["records"]) == ({"www": "login"}, ["www"])

        project.write(fewer)
        # None has a preview, which would stop it sooner.
        for answer in (project.up(), project.destroy(), project.destroy("--continue-on-error")):
            assert answer.code != 0, answer.printed
            assert "protect" in answer.printed
        assert live(project) == before

        deploy(project, fewer, EXPOSE)
        deploy(project, fewer)
        assert (project.published, project.records, project.register) == ({}, [], [])


def test_hosts_tells_only_what_a_run_has_deployed(plane, tools):
    with open_project(plane, tools, ("pangolin-api", "pihole")) as project:
        deploy(project, 'web = ingress("web", "www")', EXPOSE)
        before, hosts = live(project), project.outputs["public"]
        theirs = next(it["urn"] for it in project.resources if it["urn"].endswith("::theirs"))
        # The cluster asks for a login and for another host, and so does the program.
        asked = {"pangolin.ingress.k8s.io/sso": "true", "pihole.io/register": "true"}
        project.stage.ingress("more", "more", annotations=asked)
        project.write(WEB, "expose()")

        for command in (("refresh", "--run-program"), ("up", "--target", theirs)):
            answer = project.stage.pulumi(*command, "--yes", "--skip-preview")

            assert answer.code == 0, answer.printed
            assert (live(project), project.outputs["public"]) == (before, hosts)

        answer = project.destroy("--run-program")

        assert answer.code == 0, answer.printed
        assert (project.published, project.records, project.register) == ({}, [], [])


def test_a_run_with_a_target_leaves_no_stale_register(plane, tools):
    with open_project(plane, tools) as project:
        deploy(project, 'web = ingress("web", "www")', EXPOSE)
        web = next(it["urn"] for it in project.resources if it["urn"].endswith(":Ingress::web"))
        project.write(WEB, EXPOSE)
        targeted = project.stage.pulumi("up", "--target", web, "--yes", "--skip-preview")
        assert targeted.code == 0, targeted.printed

        assert "RegisterStale" not in deploy(project, WEB, EXPOSE).printed


def test_a_secret_kubeconfig_stays_secret(plane, tools):
    provider = """
        with open(os.environ["KUBECONFIG"]) as file:
            cluster = k8s.Provider("secret", kubeconfig=pulumi.Output.secret(file.read()))
    """
    token = yaml.safe_load(Path(plane.kubeconfig).read_text())["users"][0]["user"]["token"]
    with open_project(plane, tools) as project:
        printed = deploy(project, provider, WEB, EXPOSE).printed
        again = project.preview()

        assert (project.published, changes(again)) == (BOTH, [])
        assert token not in printed + again.printed
        files = (it for it in project.workspace.state.rglob("*") if it.is_file())
        assert [it for it in files if token.encode() in it.read_bytes()] == []
        assert sorted(project.outputs["public"]) == sorted(map(project.stage.host, BOTH))


def test_the_default_provider_a_new_namespace_and_a_process_that_stays_the_users(plane, tools):
    program = """
        import gc, logging

        def process(_=None):
            root = logging.getLogger()
            return gc.isenabled(), root.level, root.handlers[:], dict(os.environ)

        name = f"{NAMESPACE}-new"
        space = k8s.core.v1.Namespace("space", metadata={"name": name})
        web = ingress("web", "www", "api", login=True, opts=None)
        before = process()
        SETTINGS["namespaces"].append(name)
        exposure = pic.Exposure(
            "public", ingresses=[web], **SETTINGS, opts=ResourceOptions(depends_on=[space])
        )
        pulumi.export("same", exposure.hosts.apply(lambda _: process() == before))
        k8s.core.v1.ConfigMap("after", metadata=metadata("after"), data={
            "hosts": exposure.hosts.apply(",".join)
        })
    """
    # Each of them would stop a stack of pic.
    variables = {"LOG_LEVEL": "trace", "PIC_BACKEND_SCHEME": "none", "WATCH_NAMESPACE": "No Name"}
    with open_project(plane, tools, **variables) as project:
        project.write(program)
        stack_file = project.workspace.path / f"Pulumi.{project.stage.name}.yaml"
        settings = {**yaml.safe_load(stack_file.read_text()), "config": {"pic:targets": "none"}}
        stack_file.write_text(yaml.safe_dump(settings))

        assert ("create", project.child("www")) in changes(project.preview())
        answer = deploy(project, program)

        assert project.published == BOTH
        assert project.outputs == {"same": True, "theirs": "an output of the user"}
        steps = events(answer, "resourcePreEvent", "resOutputsEvent")
        names = [re.search(r'"urn": "[^"]*::([^"]*)"', json.dumps(it))[1] for it in steps]
        waiting = names[names.index("after") :]
        assert not set(waiting) & set(map(project.child, BOTH)), "`hosts` waits for each host"
