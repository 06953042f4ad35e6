"""Near the register's limit, the entries of long removed hosts make room."""

from pic.model.register import HostEntry
from pic.planning.ownership import bucket_size


def make_entry(number, gone=""):
    return HostEntry(f"h{number}.example.com", "prod", f"h{number}", sso=True, gone=gone)


def test_the_oldest_memories_go_first_and_only_as_many_as_must(monkeypatch):
    live = [make_entry(number) for number in range(3)]
    memories = [make_entry(day, f"2026-01-{day}T00:00:00Z") for day in (12, 10, 13, 11)]

    def select(limit):
        monkeypatch.setattr(bucket_size, "SOFT_LIMIT", limit)
        return [entry.name for entry in bucket_size.select_fitting_memories(live, memories)]

    assert len(select(bucket_size.measure_bucket([*live, *memories]))) == 4
    assert select(bucket_size.measure_bucket([*live, *memories[:2]])) == ["h13", "h12"]
    assert select(bucket_size.measure_bucket(live) - 1) == []
