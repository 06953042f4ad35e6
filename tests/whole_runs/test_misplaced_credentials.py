"""Puts a credential where the name of its file belongs, and searches all that pic then writes."""

import pytest

from tests.support.misplaced import FORMS, each_form, find_leaks
from tests.support.rebuilding import new_lab

pytestmark = pytest.mark.slow

COMMANDS = (
    *(f"diff --output {form}" for form in ("text", "json", "markdown", "html")),
    *(
        f"{verb} --output {form}"
        for verb in ("plan", "status", "import")
        for form in ("text", "json")
    ),
    "import --output yaml",
    "explain a.example.com",
    "doctor",
    "doctor --output json",
    "page",
    "snapshot --out written-snapshot",
    "preview",
    "drift",
    "up --yes --report written-report",
    "up --yes --check-protection --log-format json",
    "destroy",
)
main_forms = pytest.mark.parametrize("form", ["key", "long yaml", "json", "base64"])


@pytest.fixture
def lab():
    """Provide a deployed stack with a change that waits."""
    with new_lab() as lab:
        lab.expose("a", dns=True, sso="true")
        assert lab.up().code == 0
        lab.expose("b", dns=True)
        lab.settings |= {"events": True, "logLevel": "debug"}
        lab.site.environment["PATH"] = str(lab.site.folder)
        yield lab


def run_every_command(lab, *flags):
    """Return the outputs, the logs, the written files, and the cluster with its Events."""
    texts = []
    for command in COMMANDS:
        result = lab.pic(*command.split(), "--verbose", *flags)
        assert "usage:" not in result.err, command
        texts += [result.out, result.err]
    texts += [file.read_text() for file in lab.site.folder.glob("written-*")]
    return "\n".join([*texts, str(lab.site.cluster.objects)])


@main_forms
@pytest.mark.parametrize("name", ["KUBECONFIG", "PANGOLIN_API_KEY_FILE", "PIHOLE_PASSWORD_FILE"])
def test_a_credential_in_a_variable_stays_there(lab, name, form):
    lab.site.environment[name] = FORMS[form]

    written = run_every_command(lab) + str(lab.site.states)

    assert (f"{name} must name a file" in written, find_leaks(written)) == (True, [])


@main_forms
@pytest.mark.parametrize("key", ["kubeconfig", "pangolinCa", "piholeCa"])
def test_a_credential_in_a_setting_is_not_shown(lab, key, form):
    if key == "pangolinCa":
        lab.settings["pangolinUrl"] = "https://127.0.0.1:2"

    written = run_every_command(lab, "--config", f"{key}={FORMS[form]}")

    assert (f"{key} must name a file" in written, find_leaks(written)) == (True, [])


@each_form
def test_a_credential_in_a_flag_is_refused_without_a_quotation(lab, secret):
    for words in (
        ("status", "--kubeconfig", secret),
        (f"--kubeconfig={secret}", "status"),
        ("up", "--api-key-file", secret, "--log-format=json"),
        ("diff", "--config", *f"kubeconfig={secret} more".split()),
        ("init", "--config", f"piholeCa={secret}"),
        ("init", "--ci=github", "--only=schedule", "--job-kubeconfig", secret),
    ):
        result = lab.pic(*words)

        assert (result.code, find_leaks(result.out + result.err)) == (2, []), words
