"""Tests `pic admission`."""

from pathlib import Path

import pytest
import yaml

from pic.report.policies.admission import ValidationAction, build_policies
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from tests.support.api import CLUSTER
from tests.support.fakes import run_pic


@pytest.mark.parametrize("action", ValidationAction)
def test_the_policies_of_the_settings_are_printed_as_yaml(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str], action: str
) -> None:
    monkeypatch.chdir(tmp_path)
    StackFile(tmp_path, "prod").write_settings(
        {"clusterId": CLUSTER, "hostPolicy": {"a": ["a.example"]}}
    )

    code, out, err = run_pic(capsys, "admission", "--action", action)

    settings = Settings(cluster_id=CLUSTER, host_policy={"a": ("a.example",)})
    assert (code, err) == (0, "")
    assert list(yaml.safe_load_all(out)) == build_policies(
        settings, "prod", ValidationAction(action)
    )
