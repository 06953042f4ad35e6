"""The benchmark of plan and guard measures hosts that are deployed and unchanged."""

import subprocess

import pytest

from bench import guard, guard_round


@pytest.mark.parametrize("target", guard.SETTINGS)
def test_the_snapshot_leaves_nothing_to_do(tmp_path, target):
    file, pairs = tmp_path / "snapshot.json", guard.SETTINGS[target]
    guard.write_deployed(file, 8, pairs)

    assert list(guard_round.measure(str(file), pairs)) == ["parse", "plan", "compare", "digest"]


@pytest.mark.slow
def test_the_yardstick_has_nothing_to_do_either():
    words = ["git", "cat-file", "-e", guard.YARDSTICK]
    if subprocess.run(words, cwd=guard.ROOT, capture_output=True, check=False).returncode:
        pytest.skip("this checkout lacks the history")

    result = guard.measure(200, 1)

    assert [target for target in guard.SETTINGS if result[target]["ratio"]] == list(guard.SETTINGS)


def test_a_run_with_changes_is_not_measured(tmp_path):
    file, pairs = tmp_path / "snapshot.json", guard.SETTINGS["pangolin"]
    guard.write_deployed(file, 8, pairs)

    with pytest.raises(SystemExit, match="not deployed and unchanged"):
        guard_round.measure(str(file), [*pairs, "backendScheme=https"])
