"""The simulated Pangolin lets in the visitors whom the real one let in, and no others."""

import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from dev.pangolin_api import V1_22, V1_24, V1_27, V1_29, Pangolin, Version, Visitor, label
from dev.pangolin_api.decisions.recording import simulate
from dev.pangolin_api.decisions.table import CASES
from dev.pangolin_api.messages import Row
from tests.support.pangolin_api import HOST, Caller

RECORDINGS = Path(__file__).parent / "recordings"
LINES = {
    version: [json.loads(line) for line in (RECORDINGS / name).read_text().splitlines()]
    for version, name in {V1_22: "visitors-1.22.0.jsonl", V1_29: "visitors-1.29.1.jsonl"}.items()
}
ONE = "/resource/1"
CERTIFIED = Visitor(certificate=True)


@pytest.mark.parametrize(
    ("version", "line"),
    [
        pytest.param(version, line, id=f"{label(version)}, {line['case']}")
        for version, lines in LINES.items()
        for line in lines
    ],
)
def test_each_visitor_sees_what_the_real_pangolin_showed(version: Version, line: Row) -> None:
    assert simulate(line["case"], version) == line


def test_other_spellings_of_a_path_get_past_a_deny_only_before_1_29() -> None:
    before, since = (simulate("deny in other spellings", version) for version in (V1_27, V1_29))

    assert {"/Admin/x", "/admin;a/x"} <= {*before["backend"]} & {*since["refused"]}


def test_the_newest_recording_is_of_the_present_table() -> None:
    assert [line["case"] for line in LINES[V1_29]] == [*CASES], "record the visitors again"


def test_the_judge_imports_nothing_from_pic() -> None:
    code = "import sys; sys.modules['pic'] = None; import dev.pangolin_api.visitors"

    subprocess.run([sys.executable, "-c", code], check=True, cwd=Path(__file__).parents[2])


@pytest.fixture
def call() -> Iterator[Caller]:
    """A Pangolin that knows client certificates, and whose only host is public."""
    with Pangolin(version=V1_27) as server:
        call = Caller(server)
        call.target(call.create())
        call("POST", ONE, {"sso": False})
        yield call


def reached(call: Caller) -> list[str]:
    return [call.server.reach(HOST, "/", it) for it in (Visitor(), CERTIFIED)]


def shown(call: Caller) -> tuple[bool, bool]:
    """Return what the resource and the list say of client certificates."""
    [listed] = call("GET", "/org/home/resources")[1]["resources"]
    return call("GET", ONE)[1]["mtlsEnabled"], listed["mtls"]


def test_a_certificate_is_needed_besides_the_login_and_whatever_the_rules_allow(
    call: Caller,
) -> None:
    store = call.server.store
    store.demand_certificate(store.inline[1])
    public = reached(call)
    call("POST", ONE, {"sso": True, "applyRules": True})
    with_login = reached(call)
    store.rule(store.inline[1], "ACCEPT", "PATH", "/*")

    assert (public, with_login) == (["denied", "open"], ["denied", "login"])
    assert (reached(call), shown(call)) == (["denied", "open"], (True, True))
    assert call("GET", f"{ONE}/policies")[1]["defaultPolicy"]["mtlsEnabled"] is True


def test_the_switch_for_certificates_needs_an_authority_and_https(call: Caller) -> None:
    without_authority = call("POST", ONE, {"mtlsEnabled": True})[0]
    call.server.store.inline[1].has_authority = True
    bodies = ({"mtlsEnabled": True}, {"ssl": False}, {"mtlsEnabled": False, "ssl": False})

    assert without_authority == 400
    assert [call("POST", ONE, body)[0] for body in bodies] == [200, 400, 200]
    assert (reached(call), shown(call)) == (["open", "open"], (False, False))


def test_a_shared_policy_hides_the_inline_demand_and_only_the_list_shows_its_own(
    call: Caller,
) -> None:
    store = call.server.store
    store.demand_certificate(store.inline[1])
    store.attach(1, policy := store.policy())
    hidden = reached(call)
    store.demand_certificate(policy)
    demanded = reached(call), shown(call)
    call("POST", ONE, {"ssl": False})

    assert (hidden, demanded) == (["open", "open"], (["denied", "open"], (False, True)))
    assert reached(call) == ["open", "open"]


def test_a_demand_of_the_host_itself_ends_when_its_shared_policy_is_detached(call: Caller) -> None:
    store = call.server.store
    store.attach(1, store.policy())
    store.demand_certificate(store.own[1])
    attached = reached(call)

    call("POST", ONE, {"resourcePolicyId": None})

    assert (attached, reached(call)) == (["denied", "open"], ["open", "open"])


def test_older_profiles_know_no_certificates() -> None:
    with Pangolin(version=V1_24) as server:
        call = Caller(server)
        call.create()

        assert call("POST", ONE, {"mtlsEnabled": False})[0] == 400
        assert "mtlsEnabled" not in call("GET", ONE)[1]
