"""Tests when `pic init` sets up no account for a job. tests/cluster has the other cases."""

from pathlib import Path

import pytest

from pic.cli.main import main
from pic.cli.setup import job_account
from pic.cluster.review_access import REVIEWS_PATH
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from tests.support.api import Answer
from tests.support.fakes import ENVIRONMENT, Terminal
from tests.support.wording import says


@pytest.mark.parametrize("namespace", ["pic", "kube-system"])
def test_the_offer_keeps_a_job_out_of_kube_system(tmp_path, namespace):
    settings = Settings(register_namespace=namespace)

    offer = job_account.describe_how_to_set_up(StackFile(tmp_path, "prod"), "gitea", settings)

    assert says(offer, "--job-kubeconfig")
    assert ("--register-namespace pic" in offer) == (namespace != "pic")


@pytest.mark.usefixtures("root")
@pytest.mark.parametrize(
    ("is_allowed", "code", "fact"), [(False, 5, "a check has failed"), (True, 2, "https")]
)
def test_a_failed_check_and_a_server_without_tls_get_no_account(  # noqa: PLR0913, PLR0917 - three are fixtures
    api, tmp_path_factory, capsys, is_allowed, code, fact
):
    api.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": is_allowed}}))
    file = tmp_path_factory.mktemp("home") / "file"
    words = ["init", "--ci=github", "--only=schedule", f"--job-kubeconfig={file}", "--yes"]
    words += ["--config=targets=pangolin-api", "--site=home"]
    words += [f"--pangolin-url={api.server}", "--pangolin-org=home"]

    assert main(words, {**ENVIRONMENT, "HOME": str(Path.cwd())}) == code

    said = "".join(capsys.readouterr())
    assert (fact in said, "Store the secrets" in said) == (True, False)
    assert ({it.path for it in api.requests if it.method != "GET"}, file.exists()) == (
        {REVIEWS_PATH},
        False,
    )


@pytest.mark.usefixtures("root")
@pytest.mark.parametrize(
    ("flags", "typed", "code"),
    [([], None, 2), ([], "\n", 1), ([], "y\n", 0), (["--yes"], None, 0)],
    ids=["no terminal", "no answer", "yes", "--yes"],
)
def test_the_account_needs_the_consent_of_the_user(  # noqa: PLR0913, PLR0917 - three are fixtures
    api, tmp_path_factory, monkeypatch, flags, typed, code
):
    def set_up(_stack, _forge, named, _environment, consent):
        # The real steps need an API server with TLS that issues tokens.
        if typed:
            monkeypatch.setattr("sys.stdin", Terminal(typed))
            monkeypatch.setattr("sys.stderr", Terminal())
        consent()
        named.touch()
        return ()

    monkeypatch.setattr(job_account, "set_up", set_up)
    api.set_answers(REVIEWS_PATH, Answer({"status": {"allowed": True}}))
    file = tmp_path_factory.mktemp("home") / "file"
    words = ["init", "--ci=github", "--only=schedule", f"--job-kubeconfig={file}", *flags]
    words += ["--config=targets=pangolin-api", "--site=home"]
    words += [f"--pangolin-url={api.server}", "--pangolin-org=home"]

    ended = main(words, {**ENVIRONMENT, "HOME": str(Path.cwd())})

    assert (ended, file.exists()) == (code, code == 0)
