"""The real engine keeps a short history under a plain `pulumi up` with pic:keepHistory."""

import pytest

from tests.engine.stage import Stage

pytestmark = pytest.mark.weekly


def test_updates_keep_the_newest_entries_and_a_preview_deletes_none(stage: Stage) -> None:
    stage.settings(keepHistory=1)
    up = ("up", "--yes", "--skip-preview")
    stage.workspace.pulumi(*up)
    first = stage.updates

    stage.workspace.pulumi("preview")
    after_preview = stage.updates
    stage.workspace.pulumi(*up)

    backups = stage.workspace.state / ".pulumi" / "backups" / "pic" / stage.name
    assert after_preview == first != set()
    assert (len(stage.updates), stage.updates & first) == (len(first), set())
    assert len(list(backups.glob("*.json"))) == 1
