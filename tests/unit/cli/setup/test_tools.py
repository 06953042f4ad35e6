"""Tests the offer to install Pulumi, with the SDK's installer and a stand-in for its download."""

import io
from importlib import metadata
from pathlib import Path
from urllib.error import URLError

import pytest

from pic.backend.command import Command
from pic.cli.setup import tools
from pic.core.errors import EngineError
from tests.support.pulumi_machine import script
from tests.support.wording import says

INSTALLER = f"""#!/bin/sh
while [ "$1" != --install-root ]; do shift; done
mkdir -p "$2/bin" && cat > "$2/bin/pulumi" <<'END' && chmod +x "$2/bin/pulumi"
#!/bin/sh
[ "$1" = version ] && echo v{metadata.version("pulumi")} && exit
plugin="$PULUMI_HOME/plugins/$3-$4-v$5"
/bin/mkdir -p "$plugin" && : > "$plugin/pulumi-$3-$4"
END
"""
VARYING = {r"\d+\.\d+\.\d+": "<its version>", "<urlopen error no route>": "no route"}


@pytest.fixture
def environment(tmp_path: Path) -> dict[str, str]:
    return {"PATH": str(tmp_path / "bin"), "PULUMI_HOME": str(tmp_path / "home")}


@pytest.fixture(autouse=True)
def answers(monkeypatch: pytest.MonkeyPatch) -> list[str | Exception]:
    """What each download gives; one more fails the test."""
    prepared: list[str | Exception] = []

    def download(*_, **__):
        if isinstance(answer := prepared.pop(), Exception):
            raise answer
        return io.BytesIO(answer.encode())

    monkeypatch.setattr("urllib.request.urlopen", download)
    return prepared


def test_nothing_is_downloaded_without_a_yes(environment) -> None:
    (line,) = tools.install_missing(environment, lambda _: "", agreed=False)

    assert "pic init --install-pulumi" in line
    assert not Path(environment["PULUMI_HOME"]).exists()


def test_what_a_yes_installs_is_found_without_path(environment, answers) -> None:
    answers.append(INSTALLER)

    list(tools.install_missing(environment, lambda _: "y", agreed=False))

    assert Command(environment).command.startswith(f"{environment['PULUMI_HOME']}/versions/")
    assert list(tools.install_missing(environment, pytest.fail, agreed=False)) == []


@pytest.mark.parametrize(
    "answer", [URLError("no route"), "#!/bin/sh\necho no route; exit 1"], ids=["download", "script"]
)
def test_a_failed_installer_has_a_reason_and_a_remedy(environment, answers, answer) -> None:
    answers.append(answer)

    with pytest.raises(EngineError) as raised:
        list(tools.install_missing(environment, pytest.fail, agreed=True))

    assert says(raised.value, "no route", "PATH", varying=VARYING)


def test_a_failed_plugin_has_a_reason_and_a_remedy(environment) -> None:
    script(Path(environment["PATH"]) / "pulumi", "echo 'error: no route' >&2; exit 1")

    with pytest.raises(EngineError) as raised:
        list(tools.install_missing(environment, pytest.fail, agreed=True))

    assert says(raised.value, "no route", "--file", varying=VARYING)


@pytest.mark.parametrize(
    ("step", "reason"),
    [
        ("install: 290: curl: not found\nerror: failed to download", "curl: not found"),
        ("  % Total\n\r  0  0 --:--:--  0curl: (6) no host\nerror: failed", "curl: (6) no host"),
        ("curl: (22) 404\n\x1b[37;1m+ Extracting\x1b[0m\ntar: disk full", "tar: disk full"),
    ],
    ids=["no curl", "no network", "after the second address"],
)
def test_the_reason_is_not_the_apology_of_the_installer(environment, answers, step, reason) -> None:
    apology = "\x1b[31;1mWe're sorry, but it looks like something went wrong.\nJoin us\x1b[0m"
    answers.append(f"#!/bin/sh\ncat <<END\n+ Downloading\n{step}\n{apology}\nEND\nexit 1")

    with pytest.raises(EngineError) as raised:
        list(tools.install_missing(environment, pytest.fail, agreed=True))

    assert says(raised.value, f": {reason}.")
