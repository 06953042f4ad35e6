"""The ids of users never make a bucket too large for its ConfigMap."""

import hashlib

import pytest

from pic.model import bucket_data
from pic.model.access_control.policy import Part
from pic.model.register import Bucket, HostEntry
from pic.snapshot import register

HOST = "a.example.com"


@pytest.mark.parametrize(("count", "has_ids"), [(2, True), (15_000, True), (38_000, False)])
def test_ids_are_stored_as_long_as_they_fit(count, has_ids):
    names = (f"u{number:07}@example.com" for number in range(count))
    ids = {name: hashlib.sha256(name.encode()).hexdigest()[:15] for name in names}
    entry = HostEntry(HOST, "red", "a").with_members(Part.USERS, ids)

    data = bucket_data.serialise(Bucket(), [entry])

    packed = bucket_data.unpack_lists(register.decode_value(data[bucket_data.HEAD]))
    [read] = register._parse_host_entry(HOST, register.decode_value(data[HOST]), packed.get(HOST))  # noqa: SLF001
    assert (read.access, read.user_ids) == (entry.access, entry.user_ids if has_ids else ())
    assert bucket_data.count_bytes(data) <= bucket_data.MOST_BYTES
