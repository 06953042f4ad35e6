"""Only a record with a new address is said to have one."""

import pytest

from pic.model.ingress import Owner
from pic.targets.base.hooks import EngineStep
from pic.targets.pihole.hooks import HOOKS


@pytest.mark.parametrize(("old_ip", "events"), [("10.0.0.1", 0), ("10.0.0.2", 1)])
def test_an_update_is_reported_if_the_address_changes(old_ip, events):
    record = {"host": "a.lan", "ip": "10.0.0.1"}
    owners = {"a.lan": [Owner("prod", "web", "uid-1")]}

    step = EngineStep(record, {**record, "ip": old_ip}, record, owners, None)

    assert len(HOOKS.after_update(step)) == events
