"""The benchmark of plan and guard measures hosts that are deployed and unchanged."""

import pytest

from bench import guard, guard_round


@pytest.mark.parametrize("target", guard.SETTINGS)
def test_the_snapshot_leaves_nothing_to_do(tmp_path, target):
    file, pairs = tmp_path / "snapshot.json", guard.SETTINGS[target]
    guard.write_deployed(file, 8, pairs)

    assert list(guard_round.measure(str(file), pairs)) == ["parse", "plan", "compare", "digest"]


def test_a_run_with_changes_is_not_measured(tmp_path):
    file, pairs = tmp_path / "snapshot.json", guard.SETTINGS["pangolin"]
    guard.write_deployed(file, 8, pairs)

    with pytest.raises(SystemExit, match="not deployed and unchanged"):
        guard_round.measure(str(file), [*pairs, "backendScheme=https"])
