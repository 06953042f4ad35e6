"""Tests how `pic init` binds a stack, with a fake cluster."""

import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from pic.cli.setup import bind
from pic.cli.setup.register import BINDINGS
from pic.cluster.listing import CORE, IDENTITY, PANGOLIN, StatusError
from pic.core import wording
from pic.core.errors import ClusterError, SettingsError
from pic.settings.parse import parse
from pic.settings.stack_file import StackFile
from tests.support.command_line import lines_with
from tests.support.wording import says

THIS_CLUSTER = "11111111-2222-3333-4444-555555555555"
OTHER_CLUSTER = "22222222-2222-3333-4444-555555555555"
NEXT_STEPS = ("pic diff --stack prod", "pic up --stack prod")
ANY_STACK_ID = {r"\b[0-9a-f]{16}\b": "<stack id>"}


class Cluster:
    """A transport to a cluster with kinds, tunnels and permissions."""

    def __init__(self, *tunnels: str) -> None:
        self.kinds: object = ["pangolinresources", "pangolintunnels", "pangolinorganizations"]
        self.tunnels: object = tunnels
        self.denied: set[tuple[str, str]] = set()
        self.review_error: StatusError | None = None

    def get(self, path: str) -> object:
        if path == IDENTITY:
            return {"metadata": {"uid": THIS_CLUSTER}}
        if "/configmaps" in path:
            return {"kind": "ConfigMapList", "metadata": {}, "items": []}
        if path.startswith(f"{CORE}/namespaces/"):
            return {"metadata": {}}
        if path.startswith(BINDINGS):
            return {"subjects": [{"namespace": "pic"}]}
        if path == PANGOLIN:
            return {"resources": [{"name": name} for name in answer(self.kinds)]}
        assert path == f"{PANGOLIN}/pangolintunnels?limit=500"
        keys = (it.partition("/") for it in answer(self.tunnels))
        items = [{"metadata": {"namespace": n, "name": name or "default"}} for n, _, name in keys]
        return {"kind": "PangolinTunnelList", "metadata": {}, "items": items}

    def now(self) -> str:
        return "2026-11-28T12:00:00Z"

    def request(self, method: str, path: str, body: Any) -> object:
        assert (method, path) == (
            "POST",
            "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
        )
        if self.review_error:
            raise self.review_error
        attributes = body["spec"]["resourceAttributes"]
        permission = (attributes["verb"], attributes["resource"])
        return {"status": {"allowed": permission not in self.denied}}


def answer(value: object) -> tuple[str, ...]:
    if isinstance(value, Exception):
        raise value
    assert isinstance(value, list | tuple)
    return tuple(value)


class User:
    """A user at a terminal who gives some answers, and then only presses Enter."""

    def __init__(self, *answers: str) -> None:
        self.answers = iter(answers)
        self.questions: list[str] = []

    def ask(self, question: str) -> str:
        self.questions.append(question)
        return next(self.answers, "")


def init(
    root: Path,
    cluster: Cluster,
    overrides: dict[str, object] | None = None,
    user: User | None = None,
) -> bind.BindResult:
    file = StackFile(root, "prod")
    stored = file.read_settings() if file.path.exists() else {}
    settings, _ = parse({**stored, **(overrides or {})}, {})
    user = user or User()
    with wording.use_renderer(wording.Renderer().with_stack("prod")):
        return bind.write_stack_file(file, overrides or {}, settings, cluster, user.ask)


def stack_file(root: Path) -> object:
    return yaml.safe_load((root / "stacks" / "Pulumi.prod.yaml").read_text())


def stack_id(root: Path) -> str:
    """Return the id that pic has given to the stack."""
    value = StackFile(root, "prod").read_settings()["stackId"]
    assert isinstance(value, str)
    assert re.fullmatch("[0-9a-f]{16}", value)
    return value


def chosen(root: Path) -> object:
    """Return what `pic init` has written but ids."""
    settings = StackFile(root, "prod").read_settings()
    return {key: value for key, value in settings.items() if not key.endswith("Id")}


def ends(result: bind.BindResult, code: int, *facts: str) -> bool:
    """Assert the exit code, and what the text says."""
    assert result.exit_code == code
    return says(result.text, *facts, varying=ANY_STACK_ID)


def is_ready(result: bind.BindResult) -> bool:
    """Say whether the text proposes to deploy."""
    return all(it in result.text for it in NEXT_STEPS)


@pytest.mark.parametrize("word", ["y", "Yes"])
def test_a_new_stack_gets_the_cluster_id_and_the_namespace_of_the_tunnels(
    tmp_path: Path, word: str
) -> None:
    user = User(word)
    result = init(tmp_path, Cluster("tunnels", "tunnels"), user=user)

    (question,) = user.questions
    assert says(question, "tunnels")
    written = ("stacks/Pulumi.prod.yaml", THIS_CLUSTER, stack_id(tmp_path), "pic:tunnelNamespace")
    assert ends(result, 0, *written, "pic:registerNamespace", *NEXT_STEPS)
    assert stack_file(tmp_path) == {
        "config": {
            "pic:clusterId": THIS_CLUSTER,
            "pic:stackId": stack_id(tmp_path),
            "pic:tunnelNamespace": "tunnels",
            "pic:registerNamespace": "pic",
        }
    }


@pytest.mark.parametrize(("word", "questions"), [("", 2), ("n", 1), ("tunnels", 3)])
def test_the_only_tunnel_may_be_one_of_a_tenant_so_init_trusts_it_only_if_told(
    tmp_path: Path, word: str, questions: int
) -> None:
    user = User(word)
    result = init(tmp_path, Cluster("tenant"), {"registerNamespace": "pic"}, user)

    assert len(user.questions) == questions
    assert chosen(tmp_path) == {"registerNamespace": "pic"}
    assert not is_ready(result)
    assert ends(result, 0, "pic:tunnelNamespace", "pic init --stack prod --tunnel-namespace tenant")


def test_one_team_is_not_asked_about_its_tunnels(tmp_path: Path) -> None:
    user = User()
    init(tmp_path, Cluster("tunnels"), {"tenants": "one"}, user)

    assert user.questions == []
    assert chosen(tmp_path) == {
        "tenants": "one",
        "tunnelNamespace": "tunnels",
        "registerNamespace": "pic",
    }


@pytest.mark.parametrize("tunnels", [(), ("two", "one", "two")], ids=["none", "several"])
def test_tunnels_in_no_or_several_namespaces_set_no_namespace_and_init_says_so(
    tmp_path: Path, tunnels: tuple[str, ...]
) -> None:
    result = init(tmp_path, Cluster(*tunnels))

    assert not is_ready(result)
    assert ends(result, 0, *tunnels, "--tunnel-namespace", "--config tunnelNamespaces=.")
    assert stack_file(tmp_path) == {
        "config": {
            "pic:clusterId": THIS_CLUSTER,
            "pic:stackId": stack_id(tmp_path),
            "pic:registerNamespace": "pic",
        }
    }


@pytest.mark.parametrize(
    "overrides",
    [
        {"tunnelNamespace": "mine"},
        {"tunnelNamespaces": ["mine", "theirs"]},
        {"tunnelNamespaces": ["."]},
        {"targets": ["pihole"]},
        {"tunnelNamespace": "mine", "registerNamespace": "register"},
    ],
)
def test_namespaces_of_the_user_are_kept_and_pihole_alone_needs_none_of_tunnels(
    tmp_path: Path, overrides: dict[str, object]
) -> None:
    user = User()
    result = init(tmp_path, Cluster("tunnels", "mine"), overrides, user)

    assert ("--tunnel-namespace" in result.text, user.questions) == (False, [])
    assert chosen(tmp_path) == {"registerNamespace": "pic", **overrides}


def test_enter_at_each_question_ends_with_why_nothing_would_be_exposed(tmp_path: Path) -> None:
    user = User()
    result = init(tmp_path, Cluster("tunnels"), user=user)

    assert says(user.questions[1])
    assert not is_ready(result)
    assert ends(result, 0, "--tunnel-namespace tunnels")


@pytest.mark.parametrize(
    ("tunnels", "answers", "default"),
    [
        (("net/home",), ("", "y"), "home"),
        (("net/home", "net/lab", "other"), ("nte", "net", "Lab", "lab"), "lab"),
        (("net/home", "net/default"), ("y",), None),
    ],
)
def test_the_answers_lead_to_a_tunnel_that_exists(
    tmp_path: Path, tunnels: tuple[str, ...], answers: tuple[str, ...], default: str | None
) -> None:
    result = init(tmp_path, Cluster(*tunnels), user=User(*answers))

    settings = StackFile(tmp_path, "prod").read_settings()
    assert (settings["tunnelNamespace"], settings.get("defaultTunnel")) == ("net", default)
    assert is_ready(result)


@pytest.mark.parametrize(
    "given", [{"clusterId": THIS_CLUSTER}, {"defaultTunnel": "lab"}, {"tunnelNamespace": "net"}]
)
def test_a_default_tunnel_of_the_stack_stays_and_init_says_that_it_is_missing(
    tmp_path: Path, given: dict[str, object]
) -> None:
    result = init(tmp_path, Cluster("net/home"), given, User("y"))

    assert StackFile(tmp_path, "prod").read_settings().get("defaultTunnel") == given.get(
        "defaultTunnel"
    )
    assert not is_ready(result)
    assert says(result.text.rpartition("\n\n")[2], "net", "defaultTunnel=home")


def test_permissions_are_those_of_the_namespaces_that_init_chooses(tmp_path: Path) -> None:
    cluster = Cluster("tunnels")
    cluster.denied = {("list", "configmaps"), ("patch", "configmaps"), ("list", "pangolintunnels")}

    result = init(tmp_path, cluster, user=User("y"))

    missing = ("list pangolintunnels.tunnel.pangolin.io", "list configmaps", "patch configmaps")
    assert ends(result, 5, *missing)


def test_an_existing_file_keeps_its_other_settings(tmp_path: Path) -> None:
    file = StackFile(tmp_path, "prod")
    settings = {
        "maxRemovals": 3,
        "clusterId": THIS_CLUSTER,
        "stackId": "0a0a0a0a",
        "tunnelNamespace": "mine",
        "registerNamespace": "register",
    }
    file.write_settings(settings)

    result = init(tmp_path, Cluster("tunnels", "mine"), {"context": "prod"})

    assert file.read_settings() == {**settings, "context": "prod"}
    assert ends(result, 0, "pic:context", THIS_CLUSTER, *NEXT_STEPS)


def test_the_stack_of_another_cluster_is_refused(tmp_path: Path) -> None:
    StackFile(tmp_path, "prod").write_settings({"clusterId": OTHER_CLUSTER})

    with pytest.raises(SettingsError) as caught:
        init(tmp_path, Cluster("tunnels"))

    assert says(caught.value, "prod", OTHER_CLUSTER, THIS_CLUSTER, "pic:context", "KUBECONFIG")
    assert stack_file(tmp_path) == {"config": {"pic:clusterId": OTHER_CLUSTER}}


def test_init_lists_what_the_cluster_lacks_and_still_writes_the_file(
    tmp_path: Path,
) -> None:
    cluster = Cluster()
    cluster.kinds = ["pangolinresources"]
    cluster.tunnels = StatusError(404, "no such kind")
    # The optional one is not listed.
    cluster.denied = {("list", "services"), ("create", "events"), ("list", "namespaces")}

    result = init(tmp_path, cluster, user=User("pic"))

    crds = ("pangolintunnels.tunnel.pangolin.io", "pangolinorganizations.tunnel.pangolin.io")
    assert ends(result, 5, *crds, "--pangolin-url", "list services", "create events", "not ready")
    assert "list namespaces" not in result.text
    assert stack_file(tmp_path) == {
        "config": {
            "pic:clusterId": THIS_CLUSTER,
            "pic:stackId": stack_id(tmp_path),
            "pic:registerNamespace": "pic",
        }
    }


def test_each_missing_crd_is_named(tmp_path: Path) -> None:
    cluster = Cluster()
    cluster.kinds = cluster.tunnels = StatusError(404, "no such group")

    text = init(tmp_path, cluster, user=User("pic")).text

    kinds = ("pangolinresources", "pangolintunnels", "pangolinorganizations")
    assert says(lines_with(text, ".tunnel.pangolin.io"), *kinds)


def test_an_error_of_the_cluster_leaves_no_file_behind(tmp_path: Path) -> None:
    without_kinds, without_reviews = Cluster(), Cluster()
    without_kinds.kinds = StatusError(500, "away")
    without_reviews.review_error = StatusError(403, "no")

    for cluster in (without_kinds, without_reviews):
        with pytest.raises(ClusterError):
            init(tmp_path, cluster)

        assert not (tmp_path / "stacks").exists()


def test_invalid_settings_are_reported_before_the_cluster_is_read(tmp_path: Path) -> None:
    with pytest.raises(SettingsError) as caught:
        bind.bind_stack(tmp_path, "prod", {"maxRemovals": "x", "events": "y"}, {})

    first, second = caught.value.problems
    assert says(first, "pic:maxRemovals", "x")
    assert says(second, "pic:events", "y")


def test_the_settings_in_the_stack_file_select_the_cluster(tmp_path: Path) -> None:
    StackFile(tmp_path, "prod").write_settings({"kubeconfig": "/nowhere"})

    with pytest.raises(ClusterError) as caught:
        bind.bind_stack(tmp_path, "prod", {}, {})

    assert says(caught.value, "/nowhere")


@pytest.mark.parametrize("variable", ["PULUMI_CONFIG_PASSPHRASE", "PULUMI_CONFIG_PASSPHRASE_FILE"])
def test_the_steps_for_pulumi_replace_no_passphrase(variable):
    steps = bind.list_pulumi_setup("prod", {variable: "mine", "PULUMI_RUN_PROGRAM": "true"})

    assert list(steps) == ["  pulumi stack select --create prod"]
