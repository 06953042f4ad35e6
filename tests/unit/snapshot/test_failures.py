"""Tests how the record of writes is stored."""

import pytest

from pic.model.access_control.access import NO_ACCESS, Access
from pic.model.bucket_data import MOST_BYTES, count_bytes
from pic.model.writes import NO_WRITES, Writes, make_unconfirmed_hash, parse_access_to_clear
from pic.snapshot import failures
from tests.support.pass_through import passing

ENDED = Access(password="", rules=(), pass_through=passing(sticky_session=False))


def stored(writes):
    return failures.read_writes([failures.build_config_map("name", "pic.prod", {}, writes)])[
        "pic.prod"
    ]


def test_a_record_is_read_as_it_was_written():
    writes = Writes({"a.org": ENDED, "b.org": NO_ACCESS}, credential_ids={7: {"password": 3}})
    assert stored(writes) == writes


def test_a_record_grants_nothing():
    assert stored(Writes({"a.org": Access(roles=("Devs",))})) == Writes({"a.org": NO_ACCESS})


def test_the_note_of_an_earlier_release_names_its_hosts_as_unconfirmed():
    body = failures.build_config_map(
        "name", "pic.prod", {"a.org/unconfirmed": "", "b.org": "", "c.org/A": ""}
    )
    del body["data"]["writes"]

    writes = failures.read_writes([body])["pic.prod"]

    assert writes == NO_WRITES
    assert [*writes.with_failed(failures.read([body])["pic.prod"]).unconfirmed] == [
        "a.org",
        "b.org",
    ]


@pytest.mark.parametrize(("others", "named"), [(NO_ACCESS, {"a.org": ENDED}), (ENDED, {})])
def test_too_many_hosts_are_all_hosts(others, named):
    hosts = {f"host-{it}.example.com": others for it in range(10_000)}
    assert stored(Writes({**hosts, "a.org": ENDED})) == Writes(named, is_all=True)


def test_the_largest_record_fits_its_config_map():
    long = [f"{it:0253}" for it in range(failures.MOST_HOST_BYTES // 260)]
    ids = dict.fromkeys(("password", "pincode", "basic_auth"), 999_999)
    writes = Writes(
        dict.fromkeys(long, NO_ACCESS), credential_ids=dict.fromkeys(range(900_000, 920_000), ids)
    )

    body = failures.build_config_map("name", "pic.prod", dict.fromkeys(long, "x" * 999), writes)

    assert not failures.truncate_writes(writes).is_all
    assert count_bytes(body["data"]) < MOST_BYTES


@pytest.mark.parametrize("ended", [ENDED, NO_ACCESS])
def test_an_entry_can_say_itself_what_its_write_ends(ended):
    assert (
        parse_access_to_clear(make_unconfirmed_hash(ended)),
        parse_access_to_clear("2-0123456789ab"),
    ) == (ended, None)
