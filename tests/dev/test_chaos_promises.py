"""Tests that the judge of locks, ports and private hosts finds each kind of error."""

import random

import pytest

from dev.chaos.kinds import Kinds
from dev.chaos.promises import Judge, Promise
from dev.pangolin_api import Pangolin, Visitor
from tests.support.pangolin_api import HOST, Caller

BACKENDS = ("http://10.0.0.1:80",)
GUESTS = (Visitor(pincode="111111"), Visitor(pincode="222222"))
ROTATE = ("/pincode", {"pincode": "222222"})
BLOCK, UNBLOCK = (("", {"blockAccess": it}) for it in (True, False))


def judged(*writes, gaps=("blocked",)):
    judge = Judge({HOST: Promise(BACKENDS, GUESTS, gaps)})
    with Pangolin(watch=judge) as server:
        call = Caller(server)
        call.target(call.create())
        for part, body in (("/pincode", {"pincode": "111111"}), ("", {"sso": False}), *writes):
            call("POST", f"/resource/1{part}", body)
        return len(judge.opened), len(judge.lost), judge.broken(server.routes)


@pytest.mark.parametrize(
    ("writes", "found"),
    [
        ([BLOCK, ROTATE, UNBLOCK], (0, 0, [])),
        ([ROTATE], (1, 0, [])),
        ([BLOCK, ROTATE], (0, 0, [HOST])),
        ([], (0, 0, [HOST])),
        ([("", {"enabled": False}), ROTATE, ("", {"enabled": True})], (0, 1, [])),
    ],
    ids=["right", "no block", "left blocked", "old PIN", "no route"],
)
def test_a_rotation_is_judged_at_each_moment_and_in_the_end(writes, found):
    assert judged(*writes) == found


def test_a_block_without_a_reason_loses_the_host():
    assert judged(BLOCK, ROTATE, UNBLOCK, gaps=()) == (0, 1, [])


def test_a_public_twin_of_a_private_host_is_found():
    judge = Judge({HOST: Promise(BACKENDS, (Visitor(client=1, roles=(2,)),))})
    body = {"name": "in", "mode": "host", "destination": "10.0.0.1", "alias": HOST, "siteIds": [1]}
    with Pangolin(watch=judge) as server:
        call = Caller(server)
        members = {"roleIds": [2], "userIds": [], "clientIds": []}
        call("PUT", "/org/home/site-resource", body | members)
        call.target(call.create())
        call("POST", "/resource/1", {"sso": False})

    assert (judge.opened, len(judge.doubled)) == ([f"{HOST} after POST /resource/1"], 2)


def test_a_resource_that_a_person_has_made_must_stay():
    server = Pangolin()
    kinds = Kinds(None, server, "shop", "example.com", random.Random(1), 1)  # noqa: S311
    before = kinds.unlike()
    server.ask("DELETE", "/resource/1")

    assert (before, kinds.unlike()) == ([], ["kind-taken-0.example.com"])
