"""Pins the digest of each kind of change, as the first release with that kind computes it.

Digests hash the texts of `pic.model.formats`. A failure here means that an upgrade would void
approvals. Do not update the literal: restore the format, and reword only the message.
"""

from functools import cache

import pytest

from dev.gateway_api.objects import HOST
from pic.core.remedies import get_offered_digest
from pic.model.notices import Verdict, format_approval_digests
from tests.support.held_changes import CHANGES

# The digests of the held changes, and those that warnings offer.
DIGESTS = {
    "login ends": "d7a5602d92e71b9c",
    "login and block end": "4dd6186d9855b150",
    "block ends before a login": "61937f5985457280",
    "rules replace a login": "e26bb90d1a6440ef",
    "more members": "8da265bd3110daab",
    "wider whitelist": "1eb05fd95831ab47",
    "more credentials": "bb41a49636cf252c",
    "sso beside credentials": "babf3f1692a08859",
    "other rules": "e602b32f9afc8490",
    "swapped rules": "01fbbcc279e38f59",
    "no longer private": "2ae9a1c2308f5de3",
    "private in place of a password": "f7f3cc177f55aaf5",
    "password replaced": "cf7a5089abbdcb30",
    "return without the dashboard's protection": "47fc7f7f03afda75",
    "unread rules end": "639ddb3ed64b59d9",
    "take-over with other paths": "48e56f21a726f930",
    "second name": "79650046ea950b69",
    "sign of a closed path ends": "4ff10ce56b666a74",
    "opt-out of a Gateway ends": "232d057d5ad952d4",
    "removal": "95f59c4afbd2aa6c",
    "removal of a record": "4c2d57fa706765e8",
    "deletion of access from the dashboard": "ae011e52b5d02b9a",
    "deletion of headers and unread parts": "ed4ec8d89077b0bb",
    "replacement by a private host": "21e48edce7a9729b",
    "unlisted namespace": "47a3a3c8c7a9b896",
    "move": "e269a4c140bc65a6",
    "move with a share link": "580bd3032a0a9954,d6aabdb51d8c1931",
    "move from another stack": "e92613a91684bc6f",
    "move on offer": "852abd4363131e9f",
    "move of a record": "9860bf24ffcce7aa",
    "move of a tunnel": "943a7687a70659d0",
    "move behind a Gateway": "41bb4c1ad18778c0",
    "guest at a Gateway": "69095b2be53082bd",
    "Secret of a guest": "5e273a5e5d38542c,84482f1eaed1c02f",
    "another site": "442feba8c80ea472",
    "another address": "7c5da44ee248e303",
    "host with a server's name": "5ea4c11cec3bcb4b",
    "private host with a server's name": "fbdf66b269d75977",
    "record with a server's name": "e0204bf87ad5058d",
    "stranger at a new host": "a8b40cca54450c32",
    "stranger at a live host": "d2d11348707eb67f",
    "stranger at a host that opens": "250e30c5f7b025ed,477671ddc7bcfe90",
    "stranger for every host": "de37e6546014c155",
    "stranger at a Gateway": "e3e415808c77478f",
    "default backends": "67377c6712b10bac",
    "unread namespaces": "ace4216f59a6ede5",
    "unknown middlewares": "1b2ed5b98768dcdc",
    "external check": "f6b68e934ce1d2f3",
    "new route with a plugin": "e93fa2e446f73b4a",
    "unreadable rule": "e6ce17158770c7f8",
    "unreadable spec": "836b8119f3946adc",
    "list of another proxy": "175f078dfb2e305c",
    "list at a denied path": "a237d423070b1ff0",
    "list that is served elsewhere": "1f6336bad2a7978e",
    "unknown filter of a route": "0f088bf54694c6d6",
    "unknown filter of a listener": "426c19c5e637d62b",
    "external check of a route ends": "b8d97e3fcb593a5e",
    "policy of a Gateway": "40e28775c219aced",
    "unlisted kind": "559712343dbd4c1a",
    "unread controller": "c7c00a2b59d51184",
    "unread Gateway": "7be613b12fb89f25",
    "login of a proxy ends": "ebe3f13c0516fdbb",
    "return without the login of a proxy": "1254d966a96275be",
    "bypass": "773df11fcd022219",
    "bypass through another proxy": "2a5977024036ea3c,8381ceae66031f06",
    "return by a bypass": "fcfdb474057316fa",
}
# The register keeps these after an approval, so that pic asks only once.
STORED_APPROVALS = {
    "stranger at a new host": ("#09c9ba976a54637b", "#8aeac973fc458356", "#d7cc79d7cc8d637b"),
    "list of another proxy": ("#7e49015a9ab84551",),
}


@cache
def plan_change(name):
    return CHANGES[name].plan()


def join_digests(plan):
    offered = {get_offered_digest(notice.remedy) for notice in plan.notices} - {""}
    return ",".join(sorted(offered | {held.digest for held in plan.held}))


@pytest.mark.parametrize("name", CHANGES)
def test_a_change_keeps_its_digest(name):
    assert join_digests(plan_change(name)) == DIGESTS[name] != ""


def test_each_verdict_has_a_pinned_digest():
    assert {held.verdict for name in DIGESTS for held in plan_change(name).held} == set(Verdict)


def test_several_changes_keep_their_joint_digest():
    held = plan_change("stranger at a host that opens").held

    assert (len(held), format_approval_digests(held)) == (2, "40c78c7e0a254538")


@pytest.mark.parametrize("name", STORED_APPROVALS)
def test_an_approval_keeps_its_stored_form(name):
    approved = CHANGES[name].plan(acknowledge=DIGESTS[name])

    assert approved.held == ()
    assert approved.register.hosts[HOST].shared == STORED_APPROVALS[name]


def test_an_approved_bypass_keeps_its_stored_form_while_another_change_waits():
    approved = CHANGES["bypass through another proxy"].plan(acknowledge="8381ceae66031f06")

    assert approved.register.hosts[HOST].shared == ("detour@191cda44",)
