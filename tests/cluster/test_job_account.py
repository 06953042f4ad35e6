"""Tests `pic init --job-kubeconfig` in a real cluster."""

import io
import json
import re
from pathlib import Path

import pytest
import yaml

from pic.cli.main import main
from pic.cli.setup import job_objects
from pic.cluster.listing import connect
from pic.cluster.review_access import is_allowed
from pic.run import stack_config
from pic.settings.parse import Settings
from pic.settings.permissions import Permission
from pic.settings.stack_file import StackFile
from pic.targets.registry import list_up_permissions
from tests.support.admin_api import api_of
from tests.support.fakes import Terminal
from tests.support.waiting import until
from tests.support.wording import says

RBAC = "/apis/rbac.authorization.k8s.io/v1"
KINDS = "serviceaccounts,secrets,roles,rolebindings,clusterroles,clusterrolebindings"
VARYING = {r"test-[0-9a-f]{8}": "<namespace>", r"pic-job-prod-[0-9a-f]{8}": "<account>"}
SETTINGS = {
    "targets": ["pangolin-api"],
    "pangolinUrl": "https://api.example.com",
    "pangolinOrg": "home",
    "defaultTunnel": "home",
}


class Project:
    def __init__(self, plane, namespace, folder, capsys):
        self.plane, self.namespace, self.capsys = plane, namespace, capsys
        self.root, self.file = folder / "project", folder / "job.kubeconfig"
        self.root.mkdir()
        (self.root / "Pulumi.yaml").write_text("name: pic\n")
        self.set(**SETTINGS, registerNamespace=namespace, stackId=namespace.removeprefix("test-"))
        self.name = job_objects.make_account_name("prod", self.settings)

    def set(self, **values):
        StackFile(self.root, "prod").write_settings(values)

    @property
    def settings(self):
        return stack_config.load(self.root, "prod", (), {}).settings

    def init(self, *flags, kubeconfig=None):
        words = ["init", "--ci=github", "--only=schedule", f"--job-kubeconfig={self.file}", *flags]
        admin = {"KUBECONFIG": str(kubeconfig or self.plane.kubeconfig), "HOME": str(self.root)}
        code = main(words, admin)
        self.out, self.err = self.capsys.readouterr()
        return code

    def objects(self):
        selector = f"--selector={job_objects.LABEL}={self.name}"
        found = json.loads(self.plane.kubectl("get", KINDS, "-A", selector, "-o", "json"))
        return {(it["kind"], it["metadata"].get("namespace")): it for it in found["items"]}

    def may(self, verb, resource, namespace="", group=""):
        return is_allowed(self.as_job(), Permission(group, resource, verb, "", namespace))

    def as_job(self):
        return connect(Settings(context=self.settings.context), {"KUBECONFIG": str(self.file)})

    def token(self):
        return yaml.safe_load(self.file.read_text())["users"][0]["user"]["token"]


@pytest.fixture
def project(control_plane, namespace, tmp_path, monkeypatch, capsys):
    project = Project(control_plane, namespace, tmp_path, capsys)
    monkeypatch.chdir(project.root)
    yield project
    for kind in ("clusterroles", "clusterrolebindings"):
        if api_of(control_plane).has(path := f"{RBAC}/{kind}/{project.name}"):
            api_of(control_plane).request("DELETE", path)


class Keyboard(io.StringIO):
    def isatty(self):
        return True


def test_the_account_is_shown_and_created_once_and_its_token_is_only_in_the_file(project):
    assert project.init("--yes", "--verbose") == 0

    shown = project.out[project.out.index("For the job's account") :]
    assert says(shown, "KUBECONFIG_WRITE", project.name, varying=VARYING)
    written = [it.read_text() for it in project.root.rglob("*") if it.is_file()]
    assert project.token() not in "".join([project.out, project.err, *written])
    assert project.file.stat().st_mode & 0o777 == 0o600
    assert project.may("patch", "configmaps", project.namespace)
    assert not project.may("patch", "configmaps", "kube-system")
    assert not project.may("get", "secrets", project.namespace)

    before = project.objects(), project.file.read_text()
    assert (project.init(), (project.objects(), project.file.read_text())) == (0, before)
    assert "up to date" in project.out

    project.file.unlink()
    assert (project.init("--yes"), (project.objects(), project.file.read_text())) == (0, before)


@pytest.mark.parametrize(("answer", "code"), [(None, 2), ("", 1), ("y", 0)])
def test_only_a_yes_creates_anything(project, monkeypatch, answer, code):
    project.set(tenants="many", controllers=[], gateways=[])
    if answer is not None:
        monkeypatch.setattr("sys.stdin", Keyboard(f"{answer}\n"))
        monkeypatch.setattr("sys.stderr", Terminal())

    assert project.init() == code

    assert "create ServiceAccount" in project.out
    assert (bool(project.objects()), project.file.exists()) == (code == 0, code == 0)


def test_the_roles_follow_the_settings_and_the_token_stays(project):
    own = project.namespace
    project.set(readSecrets=True, sources=["ingress", "httproute"], context="elsewhere")
    admin = yaml.safe_load(project.plane.kubeconfig.read_text())
    admin["contexts"][0]["name"] = "elsewhere"
    kubeconfig = project.file.with_name("admin")
    kubeconfig.write_text(yaml.safe_dump(admin))
    project.set(gateways=[{"gateway": f"{own}/public"}])
    assert project.init("--yes", kubeconfig=kubeconfig) == 0, project.err
    token = project.token()
    assert "every Secret" in project.out
    assert project.may("list", "httproutes", group="gateway.networking.k8s.io")

    project.set(namespaces=["default", own])
    assert project.init("--yes", kubeconfig=kubeconfig) == 0
    assert project.may("get", "secrets", "default")
    assert all(is_allowed(project.as_job(), it) for it in list_up_permissions(project.settings))
    until(lambda: not project.may("get", "secrets", "kube-system"), "the role is narrower")

    project.set(namespaces=[own])
    assert project.init("--yes", kubeconfig=kubeconfig) == 0
    assert {place for _, place in project.objects()} == {None, own}
    assert project.token() == token


def test_the_account_stays_and_reaches_its_state_when_the_register_moves(project):
    project.init("--yes")
    token = project.token()

    assert project.init("--yes", f"--register-namespace={project.namespace}-new") == 0

    project.plane.kubectl("delete", "namespace", f"{project.namespace}-new", "--wait=false")
    assert re.findall(r"created (\w+)", project.out) == ["Namespace", "Role", "RoleBinding"]
    assert (project.token(), project.may("delete", "configmaps", project.namespace)) == (
        token,
        True,
    )


def test_an_object_of_another_stops_all_writes(project):
    project.plane.kubectl("create", "serviceaccount", project.name, "-n", project.namespace)

    assert (project.init("--yes"), project.objects(), project.file.exists()) == (3, {}, False)
    assert says(project.err, "ServiceAccount", varying=VARYING)


def test_a_missing_namespace_of_applications_stops_all_writes(project):
    project.set(namespaces=["not-yet"])

    assert (project.init("--yes"), project.objects()) == (5, {})
    assert says(project.err, "not-yet")


def test_a_setup_that_fails_halfway_leaves_no_token_and_can_be_repeated(project):
    # This user may do all that `pic up` needs, but can create no binding.
    needed = list(list_up_permissions(project.settings))
    rules = [{"apiGroups": [it.group], "resources": [it.resource], "verbs": ["*"]} for it in needed]
    rules += [
        {"apiGroups": ["*"], "resources": ["*"], "verbs": ["get", "list"]},
        {"apiGroups": ["*"], "resources": ["serviceaccounts", "clusterroles"], "verbs": ["create"]},
    ]
    name, api = project.namespace, api_of(project.plane)
    kubeconfig = project.plane.kubeconfig_for(f"system:serviceaccount:{name}:half")
    api.request("POST", f"{RBAC}/clusterroles", {"metadata": {"name": name}, "rules": rules})
    flags = f"--clusterrole={name}", f"--serviceaccount={name}:half"
    project.plane.kubectl("create", "clusterrolebinding", name, *flags)
    half = connect(Settings(), {"KUBECONFIG": str(kubeconfig)})
    until(lambda: is_allowed(half, needed[0]), "the role is in force")

    code = project.init("--yes", kubeconfig=kubeconfig)

    project.plane.kubectl("delete", "clusterrole,clusterrolebinding", name)
    assert (code, project.file.exists()) == (5, False)
    assert {kind for kind, _ in project.objects()} == {"ServiceAccount", "ClusterRole"}
    assert says(project.err, "ClusterRoleBinding", "repeat", varying=VARYING)
    assert (project.init("--yes"), project.may("list", "services")) == (0, True)


@pytest.mark.filterwarnings("ignore:Unverified HTTPS request")
def test_a_kubeconfig_that_verifies_no_certificate_is_refused(project):
    admin = yaml.safe_load(project.plane.kubeconfig.read_text())
    cluster = {"server": project.plane.server, "insecure-skip-tls-verify": True}
    admin["clusters"][0]["cluster"] = cluster
    Path("admin").write_text(yaml.safe_dump(admin))

    assert (project.init("--yes", kubeconfig="admin"), project.objects()) == (2, {})
    assert says(project.err, "insecure-skip-tls-verify")


def test_a_stack_that_names_a_kubeconfig_is_refused(project):
    project.set(kubeconfig=str(project.plane.kubeconfig))

    assert (project.init("--yes"), project.objects()) == (2, {})
    assert says(project.err, "pic:kubeconfig")
