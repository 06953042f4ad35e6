"""Tests `pic init` for Pangolin itself, with a fake cluster and a simulated Pangolin."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from dev.pangolin_api import V1_27, Pangolin
from dev.pangolin_api.server import ORG
from pic.cli.setup import bind
from pic.cli.setup.register import BINDINGS
from pic.cluster.listing import PANGOLIN
from pic.cluster.review_access import REVIEWS_PATH
from pic.settings.stack_file import StackFile
from tests.support.api import Answer, Api, serving
from tests.support.command_line import lines_with
from tests.support.facts import mentions
from tests.support.fakes import ENVIRONMENT, run_pic
from tests.support.wording import says

Init = Callable[..., tuple[int, str]]


@pytest.fixture
def api(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Api]:
    monkeypatch.chdir(tmp_path)
    with serving() as server:
        server.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": True}}))
        server.set_answers(BINDINGS, Answer({"items": [{"subjects": [{"namespace": "pic"}]}]}))
        server.kubeconfig(tmp_path / ENVIRONMENT["KUBECONFIG"])
        yield server


@pytest.fixture
def pangolin() -> Iterator[Pangolin]:
    with Pangolin() as server:
        yield server


@pytest.fixture
def init(api: Api, pangolin: Pangolin, tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> Init:
    assert api.port

    def run(*flags: str, key: str = pangolin.key, org: str = ORG) -> tuple[int, str]:
        words = ("init", "--stack", "prod", "--pangolin-url", pangolin.url, "--pangolin-org", org)
        variables = {"HOME": str(tmp_path), "PATH": "", "PANGOLIN_API_KEY": key}
        code, out, _ = run_pic(capsys, *words, *flags, **variables)
        return code, out

    return run


def test_url_organisation_and_key_suffice(init: Init, pangolin: Pangolin, tmp_path: Path) -> None:
    code, _ = init()

    settings = StackFile(tmp_path, "prod").read_settings()
    assert (code, settings["defaultTunnel"]) == (0, "home")
    assert settings["registerNamespace"] == "pic"
    assert pangolin.store.resources == {}


def test_a_key_that_cannot_audit_is_accepted_with_a_warning(init, pangolin):
    pangolin.forbid("listAccessTokens")

    code, out = init()

    assert code == 0
    assert says(lines_with(out, "lacks"), "List Access Tokens")


@pytest.mark.slow
@pytest.mark.parametrize("wrong", [{"key": "wrong.key"}, {"org": "other"}, {"org": ""}])
def test_a_wrong_key_or_organisation_is_no_success(init: Init, wrong: dict[str, str]) -> None:
    code, out = init(**wrong)

    assert (code, "pic up --stack" in out) == (5, False)
    assert says(out.rpartition("\n\n")[2])
    assert init()[0] == 0


@pytest.mark.slow
@pytest.mark.parametrize("flags", [(), ("--site", "Hom")], ids=["none", "misspelt"])
def test_the_sites_are_listed_unless_one_is_named(
    init: Init, pangolin: Pangolin, flags: tuple[str, ...]
) -> None:
    pangolin.store.site(ORG, "Lab")

    code, out = init(*flags)

    assert (code, "not ready" in out) == (5, True)
    assert says(
        out.splitlines()[-1], *flags[1:], "home", "lab", "Lab", "pic init --stack prod --site"
    )
    assert init("--site", "Lab")[0] == 0


@pytest.mark.usefixtures("api")
def test_the_question_lists_the_sites(pangolin: Pangolin, tmp_path: Path) -> None:
    pangolin.store.site(ORG, "Lab")
    given = {"targets": "pangolin-api", "pangolinUrl": pangolin.url, "pangolinOrg": ORG}
    environment = {**ENVIRONMENT, "PANGOLIN_API_KEY": pangolin.key}

    result = bind.bind_stack(
        tmp_path,
        "prod",
        given,
        environment,
        lambda it: "lab" if "lab" in it and "Lab" in it else "",
    )

    assert (result.exit_code, StackFile(tmp_path, "prod").read_settings()["defaultTunnel"]) == (
        0,
        "lab",
    )


def test_without_a_key_init_says_what_it_has_not_checked(init: Init) -> None:
    code, out = init(key="")

    assert code == 0
    assert says(next(it for it in out.split("\n\n") if "PANGOLIN_API_KEY" in it), "pic init")
    assert ("not ready" in out, "pic up --stack" in out) == (True, False)


def test_a_missing_namespace_is_named_and_each_remedy_has_the_stack(
    init: Init, api: Api, tmp_path: Path
) -> None:
    StackFile(tmp_path, "test").write_settings({"tenants": "one"})
    api.refuse("/api/v1/namespaces/pic", 404, "not found")

    code, out = init("--register-namespace", "pic")

    assert code == 5
    assert says(lines_with(out, "kubectl"), "kubectl create namespace pic")
    assert "pic init --stack prod --install-pulumi" in out
    assert out.count("pic init") == out.count("pic init --stack prod")


def test_a_wrong_organisation_is_asked_again_and_the_url_stays(
    api: Api, pangolin: Pangolin, tmp_path: Path
) -> None:
    api.set_answers(PANGOLIN, Answer({"resources": []}))
    answers = iter([pangolin.url, "other", "", ORG])
    environment = {**ENVIRONMENT, "PANGOLIN_API_KEY": pangolin.key}

    result = bind.bind_stack(
        tmp_path, "prod", {}, environment, lambda _: next(answers, ""), is_asked=True
    )

    settings = StackFile(tmp_path, "prod").read_settings()
    assert (result.exit_code, settings["pangolinOrg"]) == (0, ORG)
    assert (settings["pangolinUrl"], settings["defaultTunnel"]) == (pangolin.url, "home")


@pytest.mark.usefixtures("needs_installed_pic")
def test_a_new_stack_without_a_tunnel_can_change_to_the_api_as_init_says(
    init: Init, api: Api, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    kinds = ("pangolinresources", "pangolintunnels", "pangolinorganizations")
    api.set_answers(PANGOLIN, Answer({"resources": [{"name": name} for name in kinds]}))
    api.set_objects(f"{PANGOLIN}/pangolintunnels")

    _, out, _ = run_pic(capsys, "init", "--config=targets=pangolin", HOME=str(tmp_path), PATH="")
    assert "pic init --config targets=pangolin-api --pangolin-url URL" in out.splitlines()[-1]
    code, out = init("--config", "targets=pangolin-api")

    assert (code, out.splitlines()[-1]) == (0, "  pulumi up --stack prod")


def test_a_terminal_gets_lines_that_fit(init: Init, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.stdout.isatty", lambda: True)
    monkeypatch.setenv("COLUMNS", "80")

    _, out = init(key="wrong.key")

    assert [it for it in out.splitlines() if len(it) > 80 and " " in it.strip()] == []


@pytest.mark.parametrize("flags", [(), ("--tunnel-namespace", "pangolin")])
@pytest.mark.usefixtures("api")
def test_the_variables_are_the_defaults_unless_an_operator_is_named(
    pangolin, tmp_path, capsys, flags
):
    variables = {"HOME": str(tmp_path), "PATH": "", "PANGOLIN_API_KEY": pangolin.key}

    run_pic(capsys, "init", *flags, PANGOLIN_URL=pangolin.url, PANGOLIN_ORG=ORG, **variables)

    settings = StackFile(tmp_path, "prod").read_settings()
    found = [settings.get(it) for it in ("targets", "pangolinUrl", "pangolinOrg")]
    assert found == ([["pangolin"], None, None] if flags else [["pangolin-api"], pangolin.url, ORG])


def test_a_user_who_accepts_each_default_gets_no_advice_against_one(api, pangolin, tmp_path):
    environment = {"KUBECONFIG": api.kubeconfig(tmp_path / "config"), "PANGOLIN_ORG": ORG}
    environment |= {"PANGOLIN_URL": pangolin.url, "PANGOLIN_API_KEY": pangolin.key}
    questions = []

    def press_enter(question):
        questions.append(question)
        return ""

    result = bind.bind_stack(tmp_path, "prod", {}, environment, press_enter, is_asked=True)

    assert result.is_ready
    assert not any("URL" in it or "organisation" in it for it in questions)
    assert "--register-namespace" not in result.text


def test_a_boolean_from_a_flag_is_written_as_a_boolean(init, tmp_path):
    init("--config", "readSecrets=true")

    assert "pic:readSecrets: true\n" in StackFile(tmp_path, "prod").path.read_text()


@pytest.mark.usefixtures("api")
def test_a_new_stack_that_has_only_its_target_gets_the_address_too(pangolin, tmp_path):
    file = StackFile(tmp_path, "prod")
    file.write_settings({"targets": ["pangolin-api"]})
    environment = {**ENVIRONMENT, "PANGOLIN_API_KEY": pangolin.key, "PANGOLIN_ORG": ORG}

    def answer(question):
        return pangolin.url if "URL" in question else ""

    result = bind.bind_stack(tmp_path, "prod", {}, environment, answer, is_asked=True)

    settings = file.read_settings()
    assert result.is_ready
    assert (settings["pangolinUrl"], settings["pangolinOrg"]) == (pangolin.url, ORG)


@pytest.mark.parametrize("path", ["", "/api/v1", "/home/settings/resources", "/api/v1/integration"])
def test_the_api_is_found_from_any_address_of_the_dashboard(init, pangolin, tmp_path, path):
    pangolin.has_api_host = False

    code, _ = init("--pangolin-url", pangolin.url + path)

    settings = StackFile(tmp_path, "prod").read_settings()
    assert (code, settings["pangolinUrl"]) == (0, pangolin.integration_url)


def test_the_dashboard_of_an_older_pangolin_gets_the_steps_that_turn_the_api_on(init, pangolin):
    pangolin.has_api_host, pangolin.version = False, V1_27

    code, out = init()

    assert code == 5
    assert mentions(out, "1.29", "enable_integration_api", "3003", "pangolin-api#older-versions")
