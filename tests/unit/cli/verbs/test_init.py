"""Tests the command line of `pic init`: what it writes, and what it asks at a terminal."""

import io
import json
import shutil
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest

from pic.cli import main
from pic.cli.setup.register import BINDINGS
from pic.cli.setup.target import API_QUESTION, FLAGS
from pic.cluster.listing import CORE, PANGOLIN
from pic.cluster.review_access import REVIEWS_PATH
from pic.model.operators import FAILURE
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER, Answer, Api, fill_cluster, ingress, serving
from tests.support.command_line import complains, lines_with
from tests.support.fakes import ENVIRONMENT, Terminal, run_pic
from tests.support.pulumi_machine import equipped
from tests.support.wording import says

Capture = pytest.CaptureFixture[str]
NAMESPACES = f"{CORE}/namespaces"


@pytest.fixture(autouse=True)
def root(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.fixture
def api(root: Path) -> Iterator[Api]:
    with serving() as server:
        fill_cluster(server, [ingress("web", "app.example.com")])
        server.kubeconfig(root / ENVIRONMENT["KUBECONFIG"])
        yield server


def is_ready(api: Api, tunnels: Sequence[str] = ("net",)) -> None:
    """Let the cluster have all CRDs and permissions, and a tunnel in each of some namespaces."""
    kinds = ("pangolinresources", "pangolintunnels", "pangolinorganizations")
    api.set_answers(PANGOLIN, Answer({"resources": [{"name": name} for name in kinds]}))
    api.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": True}}))
    # pic's roles show that the namespace pic belongs to the platform team.
    api.set_answers(BINDINGS, Answer({"items": [{"subjects": [{"namespace": "pic"}]}]}))
    objects = [{"metadata": {"namespace": it, "name": "default"}} for it in tunnels]
    api.set_objects(f"{PANGOLIN}/pangolintunnels", *objects)
    for kind in kinds:
        api.answers[f"{PANGOLIN}/namespaces/net/{kind}"] = api.answers[f"{PANGOLIN}/{kind}"]


def test_init_writes_the_stack_file_and_prints_the_next_steps(
    root: Path, capsys: Capture, api: Api
) -> None:
    is_ready(api)
    (root / "Pulumi.yaml").write_text("name: pic\n")
    words = ["init", "--stack", "prod", "--tunnel-namespace", "net", "--config", "context=here"]
    words += ["--register-namespace", "pic", "--tenants", "one"]

    code, out, _ = run_pic(capsys, *words, **equipped(root / "home"))

    assert code == 0
    written = (
        "pic:context",
        "pic:tunnelNamespace",
        "pic:registerNamespace",
        "pic:tenants",
        CLUSTER,
    )
    stack_id = str(StackFile(root, "prod").read_settings()["stackId"])
    assert says(out, *written, stack_id, "pic up --stack prod", varying={stack_id: "<stack id>"})


@pytest.mark.parametrize(
    ("flags", "warns"),
    [
        ("--tunnel-namespace net", True),
        ("--config targets=pangolin", True),
        ("--pangolin-url https://api.example.com --pangolin-org home --site lab", False),
    ],
)
def test_init_first_warns_a_stack_that_uses_an_operator(root, capsys, api, flags, warns):
    is_ready(api)

    code, out, _ = run_pic(
        capsys, "init", "--register-namespace", "pic", *flags.split(), **equipped(root / "home")
    )

    assert (code, FAILURE in out.splitlines()[0], FAILURE in out) == (0, warns, warns)


def test_init_makes_no_project_inside_another(
    root: Path, capsys: Capture, monkeypatch: pytest.MonkeyPatch
) -> None:
    (root / "Pulumi.yaml").write_text("name: pic\n")
    (root / "stacks").mkdir()
    monkeypatch.chdir(root / "stacks")

    code, _, err = run_pic(capsys, "init", "--stack", "prod")

    assert code == 2
    assert says(err, root)
    assert list(Path.cwd().iterdir()) == []


class Keyboard(io.StringIO):
    """Standard input of a user at a terminal."""

    def isatty(self) -> bool:
        return True


def asks_nothing(result: tuple[int, str], code: int) -> bool:
    """Assert the exit code, and that the terminal shows one line of progress."""
    (progress,) = result[1].splitlines()
    assert result[0] == code
    return says(progress)


def init_at_terminal(
    monkeypatch: pytest.MonkeyPatch, stdin: io.StringIO | None, *words: str
) -> tuple[int, str]:
    """Run `pic init` at a terminal, and return its exit code and what it asks there."""
    monkeypatch.setattr("sys.stdin", stdin)
    monkeypatch.setattr("sys.stderr", terminal := Terminal())
    flags = ("--stack", "prod", "--config", "tunnelNamespaces=.")
    environment = {**ENVIRONMENT, **equipped(Path.cwd() / "home")}
    return main.main(["init", *flags, *words], environment), terminal.getvalue()


def test_init_asks_a_user_at_a_terminal(
    root: Path, monkeypatch: pytest.MonkeyPatch, api: Api
) -> None:
    is_ready(api)

    code, text = init_at_terminal(monkeypatch, Keyboard("one\nn\n"))

    assert code == 0
    assert says(text, "many", "one", "1.22.0", "Use the Integration API?")
    settings = StackFile(root, "prod").read_settings()
    assert (settings["tenants"], settings["registerNamespace"]) == ("one", "pic")
    # What the file says is not asked again.
    assert asks_nothing(init_at_terminal(monkeypatch, Keyboard()), 0)


ALL_ANSWERS = "--tenants many --register-namespace pic --config targets=pangolin --backend file://s"


@pytest.mark.parametrize(
    ("stdin", "flags", "written"),
    [
        (Keyboard, "", "explicit"),
        (Keyboard, "--tenants many", "explicit"),
        (Keyboard, "--config stackId=0a0a0a0a", None),
        (Keyboard, "--quiet", None),
        (Keyboard, ALL_ANSWERS, None),
        (io.StringIO, "", None),
    ],
)
def test_only_a_new_stack_for_which_init_asks_approves_deliberate_edits(
    monkeypatch, api, stdin, flags, written
):
    is_ready(api)

    for keyboard, words in ((stdin(), flags.split()), (Keyboard(), [])):
        init_at_terminal(monkeypatch, keyboard, *words)

        assert StackFile(Path.cwd(), "prod").read_settings().get("autoApprove") == written


@pytest.mark.parametrize(
    ("typed", "flags", "written"),
    [("y", "", "explicit"), ("what\nn", "", "none"), ("y", "--config autoApprove=none", "none")],
)
def test_a_user_decides_whether_deliberate_edits_need_approval(
    monkeypatch, api, typed, flags, written
):
    is_ready(api)
    words = ALL_ANSWERS.replace("--tenants many", flags).split()

    _, text = init_at_terminal(monkeypatch, Keyboard(f"many\n{typed}\n"), *words)

    assert StackFile(Path.cwd(), "prod").read_settings()["autoApprove"] == written
    assert ("autoApprove" in text) == (not flags)


@pytest.mark.parametrize(
    "words",
    [
        ["--tenants", "many", "--register-namespace", "pic"],
        ["--config", "tenants=many", "--config", "registerNamespace=pic"],
    ],
)
def test_init_does_not_ask_what_a_flag_says(
    root: Path, monkeypatch: pytest.MonkeyPatch, api: Api, words: list[str]
) -> None:
    is_ready(api)

    code, text = init_at_terminal(
        monkeypatch, Keyboard("n\n"), *words, "--config", "autoApprove=none"
    )

    before, first_line, rest = text.partition(API_QUESTION.splitlines()[0])
    # The terminal wraps the question.
    assert (first_line + rest).split() == API_QUESTION.split()
    assert asks_nothing((code, before), 0)
    assert StackFile(root, "prod").read_settings()["tenants"] == "many"


def test_init_takes_an_empty_answer_as_the_default(
    root: Path, monkeypatch: pytest.MonkeyPatch, api: Api
) -> None:
    is_ready(api)

    code, _ = init_at_terminal(monkeypatch, Keyboard("\n"))

    settings = StackFile(root, "prod").read_settings()
    assert (code, settings.pop("registerNamespace")) == (0, "pic")
    assert settings.keys() == {
        "tunnelNamespaces",
        "clusterId",
        "stackId",
        "targets",
        "autoApprove",
    }
    assert asks_nothing(init_at_terminal(monkeypatch, Keyboard()), 0)


@pytest.mark.parametrize("stdin", [Keyboard, io.StringIO])
def test_a_new_stack_gets_the_namespace_pic_created(monkeypatch, api, capsys, stdin):
    is_ready(api)
    missing = Answer({"kind": "Status"}, 404)
    api.set_answers(f"{CORE}/namespaces/pic", missing, missing, Answer({"metadata": {}}))

    init_at_terminal(monkeypatch, stdin())

    created = [it.body for it in api.requests if (it.method, it.path) == ("POST", NAMESPACES)]
    assert list(map(json.loads, created)) == [{"metadata": {"name": "pic"}}]
    assert says(lines_with(capsys.readouterr().out, "created the namespace"), "pic")


def test_with_the_url_in_a_variable_nothing_is_said_of_an_operator(root, monkeypatch, api, capsys):
    is_ready(api)
    monkeypatch.setattr("sys.stdin", Keyboard())
    monkeypatch.setattr("sys.stderr", terminal := Terminal())
    variables = {"PANGOLIN_URL": api.server, "PANGOLIN_ORG": "home", **equipped(root / "home")}

    _, out, _ = run_pic(capsys, "init", "--site", "lab", **variables)

    assert "operator" not in terminal.getvalue() + out
    assert StackFile(root, "prod").read_settings()["targets"] == ["pangolin-api"]


def test_init_names_the_value_that_a_flag_replaces(root, capsys, api):
    is_ready(api)
    words = ("init", "--tunnel-namespace", "net", "--config")
    run_pic(capsys, *words, "takeOver=wiki.example.com", **equipped(root / "home"))

    _, out, _ = run_pic(capsys, *words, "takeOver=shop.example.com", HOME=str(root), PATH="")

    assert says(lines_with(out, "replaces"), "wiki.example.com")


@pytest.mark.parametrize(
    ("typed", "remedy"),
    [
        ("", "--tunnel-namespace"),
        ("", "--pangolin-url"),
        ("https://api.example.com", "--pangolin-org"),
        ("https://api.example.com\nhome", "pangolinOrg=home"),
    ],
    ids=["no tunnel", "no URL", "no organisation", "no site"],
)
@pytest.mark.usefixtures("root")
def test_at_a_terminal_no_stack_is_written_that_exposes_nothing(
    monkeypatch: pytest.MonkeyPatch, api: Api, capsys: Capture, typed: str, remedy: str
) -> None:
    is_ready(api, tunnels=())
    if remedy != "--tunnel-namespace":
        api.set_answers(PANGOLIN, Answer({"resources": []}))
    monkeypatch.setattr("sys.stdin", Keyboard(f"one\n\n{typed}"))
    monkeypatch.setattr("sys.stderr", Terminal())

    code, out, _ = run_pic(capsys, "init", HOME=str(Path.cwd()), PATH="")

    assert (code, StackFile(Path.cwd(), "prod").path.exists()) == (5, False)
    assert says(out.rpartition("\n\n")[2], remedy, "--config tenants=one")


def test_a_bad_answer_is_asked_again_and_loses_no_other(
    root: Path, monkeypatch: pytest.MonkeyPatch, api: Api
) -> None:
    is_ready(api)
    url = "https://api.example.com"
    answers = ("me", "one", "nope", "y", "api", url, "my org", "home", "a/b", "Lab")

    code, text = init_at_terminal(monkeypatch, Keyboard("\n".join(answers)))

    assert code == 0
    assert says(lines_with(text, "pic:tenants"), "me", "many", "one")
    settings = StackFile(root, "prod").read_settings()
    keys = ("tenants", "pangolinUrl", "pangolinOrg", "defaultTunnel", "registerNamespace")
    assert [settings[key] for key in keys] == ["one", url, "home", "Lab", "pic"]


@pytest.mark.parametrize("stdin", [io.StringIO("one\npic\n"), None], ids=["a file", "closed"])
def test_init_asks_only_at_a_terminal(
    monkeypatch: pytest.MonkeyPatch, api: Api, stdin: io.StringIO | None
) -> None:
    is_ready(api)

    assert asks_nothing(init_at_terminal(monkeypatch, stdin), 0)


@pytest.mark.parametrize("flags", [["--quiet"], ["--log-format", "text"]])
def test_init_asks_nothing_where_it_must_be_quiet_or_writes_a_log(
    monkeypatch: pytest.MonkeyPatch, api: Api, flags: list[str]
) -> None:
    is_ready(api)

    code, text = init_at_terminal(monkeypatch, Keyboard("one\npic\n"), *flags)

    assert (code, "?" in text) == (0, False)


def test_init_writes_nothing_if_it_cannot_review_the_permissions(
    root: Path, capsys: Capture, api: Api
) -> None:
    api.refuse(REVIEWS_PATH, 403, "no")
    api.set_answers(PANGOLIN, Answer({"resources": []}))

    assert complains(run_pic(capsys, "init", "--tunnel-namespace", "net"), 5, 403)
    assert not (root / "stacks").exists()


def test_a_bare_init_makes_the_stack_prod_with_a_state_in_the_folder(
    root: Path, capsys: Capture, api: Api
) -> None:
    is_ready(api)

    code, out, _ = run_pic(capsys, "init", "--tunnel-namespace", "net", HOME=str(root), PATH="")

    assert (code, "\n  pic diff\n  pic up\n" in out) == (0, True)
    assert out.endswith("\n  pulumi up --stack prod\n")
    assert says(lines_with(out, "file://state"), "Pulumi.yaml")
    assert StackFile(root, "prod").read_settings()["clusterId"] == CLUSTER


def test_without_an_operator_init_names_the_flags_and_takes_them(
    root: Path, capsys: Capture, api: Api
) -> None:
    is_ready(api)
    api.set_answers(PANGOLIN, Answer({"resources": []}))
    flags = ["--pangolin-url", "https://api.example.com", "--pangolin-org", "home", "--site", "lab"]

    code, _, err = run_pic(capsys, "init", HOME=str(root))
    assert (code, FLAGS in err, (root / "stacks").exists()) == (2, True, False)
    code, out, _ = run_pic(capsys, "init", *flags, "--register-namespace", "pic", HOME=str(root))

    assert (code, "export PANGOLIN_API_KEY" in out) == (0, True)
    assert StackFile(root, "prod").read_settings()["targets"] == ["pangolin-api"]


def test_without_an_operator_a_user_is_asked_for_pangolin(
    root: Path, monkeypatch: pytest.MonkeyPatch, api: Api
) -> None:
    is_ready(api)
    api.set_answers(PANGOLIN, Answer({"resources": []}))

    code, _ = init_at_terminal(monkeypatch, Keyboard("\nhttps://api.example.com\nhome\nlab\npic\n"))

    settings = StackFile(root, "prod").read_settings()
    asked = [settings[it] for it in ("pangolinOrg", "defaultTunnel", "registerNamespace")]
    assert (code, settings["targets"], asked) == (0, ["pangolin-api"], ["home", "lab", "pic"])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("tunnels", "flags", "expected"),
    [
        (["net"], "--config targets=pangolin", (0, "pic init --tunnel-namespace net")),
        (["net"], "--tunnel-namespace nte", (0, "pic init --tunnel-namespace net")),
        ([], "--tunnel-namespace net", (0, "PangolinTunnel")),
        ([], "--register-namespace pic --config tunnelNamespaces=.", (0, "PangolinTunnel")),
        (["net"], "--register-namespace pic --config tunnelNamespaces=a,b", (0, "a or b")),
        ([], "--pangolin-url https://127.0.0.1", (5, "pic init --pangolin-org ID")),
        ([], "--pangolin-url https://127.0.0.1 --pangolin-org a", (0, "No site")),
        ([], "--pangolin-url https://127.0.0.1 --pangolin-org a --site b", (0, "PANGOLIN_API_KEY")),
    ],
)
def test_without_a_terminal_a_stack_that_exposes_nothing_is_written_and_called_not_ready(
    capsys: Capture, api: Api, tunnels: list[str], flags: str, expected: tuple[int, str]
) -> None:
    is_ready(api, tunnels)

    code, out, err = run_pic(capsys, "init", *flags.split(), HOME=str(Path.cwd()), PATH="")

    last = out.rpartition("\n\n")[2]
    assert (code, StackFile(Path.cwd(), "prod").path.exists()) == (expected[0], True)
    assert says(last, "not ready", "pic init", expected[1])
    assert "pic diff" not in out
    # Either the exit code or standard error tells a script that discards the output.
    assert ("not ready" in err) is (code == 0)


def test_without_a_cluster_init_says_that_it_wrote_nothing(root: Path, capsys: Capture) -> None:
    code, out, err = run_pic(capsys, "init", HOME=str(root), PATH="")

    assert (code, out, list(root.iterdir())) == (5, "", [])
    assert says(err, "KUBECONFIG", "no file")


def test_without_a_state_backend_init_does_not_propose_to_deploy(root, capsys, api):
    is_ready(api)
    words = ("init", "--ci", "gitea", "--tunnel-namespace", "net")

    code, out, _ = run_pic(capsys, *words, HOME=str(root), PATH="")

    assert (code, "Next:" in out) == (0, False)
    assert "PULUMI_BACKEND_URL" in out.splitlines()[-1]


def test_a_plain_init_names_the_schedule_that_its_flag_has_outdated(root, capsys, api):
    is_ready(api)
    words = ("init", "--tunnel-namespace", "net")
    run_pic(capsys, *words, "--ci=github", "--only=schedule", HOME=str(root), PATH="")

    _, out, _ = run_pic(capsys, *words, "--register-namespace", "net", HOME=str(root), PATH="")

    assert "pic-schedule-prod.yml no longer fits" in out


@pytest.mark.parametrize("kind", ["path file", "symbolic link"])
def test_init_proposes_no_pulumi_up_while_the_environment_leads_nowhere(kind, root, capsys, api):
    is_ready(api)
    words = ("init", "--tunnel-namespace", "net")
    machine = equipped(root / "home")
    assert "pulumi up --stack" in run_pic(capsys, *words, **machine)[1]
    if kind == "path file":
        (link,) = root.glob(".venv/lib/*/site-packages/pic-init.pth")
        link.write_text(f"{root}/uninstalled\n")
    else:
        shutil.rmtree(root / ".venv")
        (root / ".venv").symlink_to("uninstalled")

    code, out, _ = run_pic(capsys, *words, **machine)

    assert (code, "pic up" in out, "pulumi up" in out) == (0, True, False)
    assert says(lines_with(out, ".venv"), "pic init")


def write_pulumis_stack_file(root):
    (root / "stacks").mkdir()
    StackFile(root, "prod").path.write_text("encryptionsalt: v1:salt\n")


def test_a_stack_that_pulumi_has_created_is_new(root, monkeypatch, api):
    is_ready(api)
    write_pulumis_stack_file(root)
    file = StackFile(root, "prod")

    code, _ = init_at_terminal(monkeypatch, Keyboard())

    expected = {"autoApprove": "explicit", "registerNamespace": "pic"}
    assert code == 0
    assert expected.items() <= file.read_settings().items()
    assert "v1:salt" in file.path.read_text()


@pytest.mark.parametrize(
    "stored",
    [
        {"pangolinOrg": "home"},
        {"foreignProtection": "warn"},
        {"autoApprove": "none", "registerNamespace": "net"},
        # This leaves no question but the one about approvals.
        {"tenants": "many", "targets": ["pangolin"], "registerNamespace": "pic"},
    ],
    ids="-".join,
)
def test_a_stack_without_a_cluster_and_an_id_is_new_and_keeps_its_values(
    root, monkeypatch, api, stored
):
    is_ready(api)
    file = StackFile(root, "prod")
    file.write_settings(stored)

    code, questions = init_at_terminal(monkeypatch, Keyboard(), "--backend", "file://state")

    proposed = {"autoApprove": "explicit", "registerNamespace": "pic"}
    assert code == 0
    assert (proposed | stored).items() <= file.read_settings().items()
    assert ("pic:autoApprove" in questions) == ("autoApprove" not in stored)


def test_a_stack_with_an_id_keeps_the_defaults_that_it_may_rely_on(root, monkeypatch, api):
    is_ready(api)
    file = StackFile(root, "prod")
    file.write_settings({"stackId": "0a0a0a0a"})

    init_at_terminal(monkeypatch, Keyboard())

    assert "autoApprove" not in file.read_settings()


def test_a_script_that_names_no_target_gets_no_operator(root, capsys, api):
    is_ready(api)

    code, _, err = run_pic(capsys, "init", "--tenants", "one", **equipped(root / "home"))

    assert (code, StackFile(root, "prod").path.exists()) == (2, False)
    assert says(err, "--pangolin-url", "--tunnel-namespace")


@pytest.mark.parametrize("has_operator", [True, False])
def test_a_variable_does_not_change_the_target_of_a_stored_stack(root, capsys, api, has_operator):
    is_ready(api)
    if not has_operator:
        api.set_answers(PANGOLIN, Answer({"resources": []}))
    file = StackFile(root, "prod")
    file.write_settings({"clusterId": CLUSTER, "tunnelNamespace": "net"})

    run_pic(capsys, "init", PANGOLIN_URL=api.server, PANGOLIN_ORG="home", **equipped(root / "home"))

    stored = file.read_settings()
    assert ("targets" in stored, stored["registerNamespace"]) == (False, "net")


def test_a_new_stack_that_would_expose_nothing_stays_unbound_and_gets_no_job(
    root, monkeypatch, api, capsys
):
    is_ready(api)
    api.set_answers(PANGOLIN, Answer({"resources": []}))
    file = StackFile(root, "prod")
    file.write_settings({"targets": ["pangolin"]})

    code, _ = init_at_terminal(monkeypatch, Keyboard(), "--ci", "github", "--only", "schedule")

    assert (code, file.read_settings()) == (5, {"targets": ["pangolin"]})
    assert "bound" not in capsys.readouterr().out
    assert not (root / ".github").exists()


def test_each_init_says_where_the_state_goes(root, capsys, api):
    is_ready(api)
    machine = equipped(root / "home") | {"PULUMI_BACKEND_URL": f"file://{root}/elsewhere"}

    outputs = [run_pic(capsys, "init", "--tunnel-namespace=net", **machine)[1] for _ in range(2)]

    assert [out.count(f"file://{root}/elsewhere") for out in outputs] == [1, 1]
