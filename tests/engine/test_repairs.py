"""One `pulumi up` without a refresh repairs what others have deleted or edited, in every target."""

import json
import re
import shutil
from contextlib import ExitStack, contextmanager

import pytest

from dev.controlplane.faults import Answer, status
from dev.controlplane.proxy import proxied
from dev.harness.faults import Fault
from dev.pangolin_api import Pangolin
from dev.pihole import PiHole
from tests.engine.component_project import Project, open_project
from tests.engine.proxy import is_create
from tests.engine.records import IP, MANUAL, OTHER_IP
from tests.engine.stage import open_stage
from tests.histories import dashboard
from tests.support.waiting import until

API, OPERATOR = "pangolin-api", "pangolin"
STACK, COMPONENT = "stack", "component"
IS_OF_PIC = re.compile(r"(\.example(/A)?|register-\w+)$")
WORDS = ("gone", "edited", "calm")
ANNOTATIONS = {"pangolin.ingress.k8s.io/sso": "true", "pihole.io/register": "true"}


def list_cases(*of_each_commit):
    """Return each way with each target. Those that are not named run weekly."""
    return [
        pytest.param(case, marks=() if case in of_each_commit else pytest.mark.weekly, id=case)
        for case in (f"{way} {target}" for way in (STACK, COMPONENT) for target in (API, OPERATOR))
    ]


@contextmanager
def open_own_project(plane, tools, target, **extra):
    """Prepare a project of `pic init` that looks like the project of a component."""
    with ExitStack() as exits:
        pihole = exits.enter_context(PiHole(records=MANUAL))
        pangolin = exits.enter_context(Pangolin()) if target == API else None
        extra["PIHOLE_PASSWORD"] = pihole.password
        extra |= {"PANGOLIN_API_KEY": pangolin.key} if pangolin else {}
        stage = exits.enter_context(open_stage(plane, tools, **extra))
        stage.settings(targets=[target, "pihole"], piholeUrl=pihole.url, piholeTargetIp=IP)
        if pangolin:
            pangolin.store.domain("home", f"{stage.name}.example")
            stage.settings(pangolinUrl=pangolin.url, pangolinOrg="home", defaultTunnel="home")
        yield Project(stage, {"tunnel_namespace": stage.name}, pangolin, pihole)


@pytest.fixture
def rules():
    """The rules of the proxy in front of the API server, which a test may add."""
    return []


@pytest.fixture
def undeployed(case, plane, tools, rules):
    way, target = case.split()
    with ExitStack() as exits:
        proxy = exits.enter_context(proxied(plane, lambda sent: rules[0](sent) if rules else None))
        extra = {"KUBECONFIG": str(proxy.kubeconfig)}
        if way == STACK:
            project = exits.enter_context(open_own_project(plane, tools, target, **extra))
        else:
            project = exits.enter_context(open_project(plane, tools, (target, "pihole"), **extra))
            project.write("expose()")
        for word in WORDS:
            project.stage.ingress(word, word, annotations=ANNOTATIONS)
        yield project


@pytest.fixture
def project(undeployed):
    deploy(undeployed)
    return undeployed


def deploy(project, *flags):
    answer = project.up(*flags)
    assert answer.code == 0, answer.printed
    return answer


def find_state_file(project):
    (file,) = (project.workspace.state / ".pulumi" / "stacks").glob("*/*.json")
    return file


def delete_host(project, word):
    stage = project.stage
    if project.pangolin:
        dashboard.remove(project.pangolin, stage.host(word))
    else:
        stage.cluster.delete("PangolinResource", stage.name, stage.object(word)["metadata"]["name"])


def damage(project):
    """Delete a host, a record and a ConfigMap, edit another of each, and unlabel a third."""
    stage = project.stage
    delete_host(project, "gone")
    if project.pangolin:
        number = list_identities(project)[stage.host("edited")]
        project.pangolin.ask("POST", f"/resource/{number}", {"sso": False})
    else:
        name = stage.object("edited")["metadata"]["name"]
        edit = {"spec": {"httpConfig": {"sso": False}}}
        stage.cluster.patch("PangolinResource", stage.name, name, edit)
    project.pihole.lines = [
        line.replace(IP, OTHER_IP) if " edited." in line else line
        for line in project.pihole.lines
        if " gone." not in line
    ]
    # The hosts have a random name, so they may all be in one ConfigMap.
    edits = ({"metadata": {"labels": None}}, None, {"data": {"_bucket": "no JSON"}})
    for name, edit in zip(project.register, edits, strict=False):
        if edit:
            stage.cluster.patch("ConfigMap", stage.name, name, edit)
        else:
            stage.cluster.delete("ConfigMap", stage.name, name)
    assert project.published == {"edited": "open", "calm": "login"}


def list_identities(project):
    """Return the id or the uid of each live host and ConfigMap of the register."""
    stage = project.stage
    found = {host: uid for host, (uid, _) in stage.identities().items()}
    if project.pangolin:
        rows = project.pangolin.store.resources
        found = {row["fullDomain"]: number for number, row in rows.items()}
    live = (it["metadata"] for it in stage.cluster.all("ConfigMap", stage.name))
    return found | {it["name"]: it["uid"] for it in live if it["name"] in project.register}


def check_repair(project, *flags):
    """Deploy once: then all is right, nothing live was replaced, and the next run is idle."""
    before = list_identities(project)
    known = len(project.pangolin.log) if project.pangolin else 0

    deploy(project, *flags)

    assert project.published == dict.fromkeys(WORDS, "login")
    ours = [line.split()[0] for line in project.pihole.lines if line not in MANUAL]
    assert (project.records, set(ours)) == (sorted(WORDS), {IP})
    assert before.items() <= list_identities(project).items()
    if project.pangolin:
        assert "DELETE" not in {entry.method for entry in project.pangolin.log[known:]}
    assert "Deleted" not in {reason for _, reason, _ in project.stage.events()}
    again = project.preview("--expect-no-changes")
    assert (again.code, again.plans) == (0, ()), again.printed


@pytest.mark.parametrize("case", list_cases(f"{STACK} {API}", f"{STACK} {OPERATOR}"))
def test_each_deletion_and_edit_is_repaired(project):
    register = project.register

    damage(project)

    assert project.preview().code == 0
    check_repair(project)
    assert project.register == register


@pytest.mark.weekly
@pytest.mark.parametrize("case", list_cases())
def test_they_are_repaired_after_an_import_and_again_and_with_a_refresh(project):
    file = find_state_file(project)
    state = json.loads(file.read_text())
    latest = state["checkpoint"]["latest"]
    latest["resources"] = [it for it in latest["resources"] if not IS_OF_PIC.search(it["urn"])]
    file.write_text(json.dumps(state))
    assert deploy(project).hosts("import")

    for flags in ((), (), ("--refresh", "--run-program")):
        damage(project)
        check_repair(project, *flags)


@pytest.mark.weekly
@pytest.mark.parametrize("case", [f"{STACK} {API}", f"{STACK} {OPERATOR}"])
def test_pic_up_and_pulumi_up_take_turns(project):
    stage = project.stage
    for _ in range(2):
        damage(project)
        check_repair(project)
        assert stage.pic("preview").err.count("WARN") == 0
        assert not stage.pic("up").changed
        damage(project)
        assert stage.pic("up").code == 0
        assert project.preview("--expect-no-changes").code == 0


@pytest.mark.weekly
@pytest.mark.parametrize("case", [f"{STACK} {API}", f"{COMPONENT} {API}"])
@pytest.mark.parametrize("heir", ["foreign", "itself"])
def test_a_host_returns_although_its_id_is_given_again(project, heir):
    server, host = project.pangolin, project.stage.host("gone")
    number = list_identities(project)[host]
    delete_host(project, "gone")
    # A Pangolin that is restored from a backup gives its ids again.
    next_id, unused = server.store.next_id, [number]
    server.store.next_id = lambda table: (
        unused.pop() if table == "resource" and unused else next_id(table)
    )
    if heir == "foreign":
        body = {"name": "theirs", "subdomain": "theirs", "domainId": server.domain_id}
        server.ask("PUT", "/org/home/resource", {**body, "http": True, "protocol": "tcp"})

    deploy(project)

    owner = "theirs.example.com" if heir == "foreign" else host
    assert server.store.resources[number]["fullDomain"] == owner
    assert server.reach(host) == "login"
    assert project.preview("--expect-no-changes").code == 0


@pytest.mark.parametrize("case", list_cases())
@pytest.mark.parametrize("has_effect", [False, True])
def test_a_killed_repair_is_finished(project, rules, has_effect):
    workspace, server = project.workspace, project.pangolin
    delete_host(project, "gone")

    def kill_at_create(request):
        if not is_create(request):
            return None
        workspace.end()
        return None if has_effect else Answer(500, status(500, "InternalError", "killed"))

    rules.append(kill_at_create)
    if server:
        server.inject(Fault("hang", effect=has_effect, method="PUT", path="/resource$"))
    with workspace.start(*workspace.pulumi_command("up", "--yes", "--skip-preview")) as process:
        if server:
            until(lambda: not server.faults_left, "the create is sent", 60)
            workspace.end()
        process.communicate(timeout=60)
    until(lambda: ("gone" in project.published) == has_effect, "the request has ended")
    rules.clear()
    shutil.rmtree(workspace.state / ".pulumi" / "locks")
    assert "pendingReplacement" in find_state_file(project).read_text()

    check_repair(project)


@pytest.mark.parametrize("case", list_cases()[:2])
def test_a_host_that_comes_back_during_the_run_is_not_deleted(project, rules):
    stage, server = project.stage, project.pangolin
    before = stage.object("gone") if not server else dict(server.store.resources)
    number = list_identities(project)[stage.host("gone")]
    if server:
        # Only the row goes, so that the host is whole when it is back.
        del server.store.resources[number]
    else:
        delete_host(project, "gone")
    # pic writes the register after it has planned, and before any host.
    stage.cluster.delete("ConfigMap", stage.name, project.register[0])
    restored = []

    def restore_host(request):
        if request.method == "PATCH" and "/configmaps/" in request.path and not restored:
            if server:
                server.store.resources[number] = before[number]
            else:
                del before["metadata"]["resourceVersion"]
                path = f"/apis/{before['apiVersion']}/namespaces/{stage.name}/pangolinresources"
                stage.cluster.api.request("POST", path, before)
            restored.append(list_identities(project)[stage.host("gone")])

    rules.append(restore_host)
    project.up()

    assert restored == [list_identities(project)[stage.host("gone")]]
    check_repair(project)


@pytest.mark.parametrize("case", [f"{STACK} {API}"])
@pytest.mark.weekly
def test_the_last_screen_names_a_held_host_for_as_long_as_it_is_held(project):
    stage = project.stage

    def read_last_lines():
        return "\n".join(project.workspace.pulumi("up", "--yes").splitlines()[-12:])

    stage.ingress("calm", "calm", annotations={"pihole.io/register": "true"})
    for _ in range(2):
        assert f"Held for approval: {stage.host('calm')}" in read_last_lines()

    stage.ingress("calm", "calm", annotations=ANNOTATIONS)
    assert stage.pic("up").code == 0
    assert "Held" not in read_last_lines()
