"""Tests that the hooks learn of a target that the settings lack, so that they delete nothing."""

import pytest

from pic.engine.prepare import unread
from pic.settings.parse import Settings, TargetName
from tests.support.wording import says


@pytest.mark.parametrize("kept", TargetName)
def test_a_target_that_the_settings_lack_counts_as_unread(kept: TargetName) -> None:
    reasons = unread.describe_reasons(Settings(targets=(kept,)), {})

    assert reasons.keys() == {str(name) for name in TargetName if name is not kept}
    for name, why in sorted(reasons.items()):
        assert says(why, "pic:targets", name)
