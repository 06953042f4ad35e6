"""Tests in which batches the audit reads the hosts."""

import pytest

from pic.model.published import PublicResource
from pic.model.resource_id import ResourceId
from pic.watch.monitor.rotation import Rotation

ROWS = [
    PublicResource(ResourceId(n), f"h{n}", f"h{n}", host=f"h{n}.example.com") for n in (1, 2, 3)
]


@pytest.mark.parametrize(("has_answered", "size"), [(True, 3), (False, 1)])
def test_hosts_are_read_one_by_one_only_after_their_batch_got_no_response(has_answered, size):
    rotation = Rotation()
    rotation.set_resources([row.id for row in ROWS])
    rotation.begin_turn(ROWS)
    batch = rotation.take_batch(3)
    if has_answered:
        rotation.record_response(batch)

    rotation.begin_turn(ROWS)

    assert len(rotation.take_batch(3)) == size
