"""Rules that differ only in their spelling are equal, but each host keeps its own spelling."""

from pic.model.access_control.access import Access, AccessRule
from pic.model.access_control.policy import make_declared_policy
from tests.support.api import ingress
from tests.support.facts import mentions
from tests.support.narrowing import HOST, new_host
from tests.support.publishing import publishing
from tests.support.rebuilding import digest

SPELLINGS = ["/admin", "/admin/"]


def test_a_policy_has_the_spelling_of_its_own_access():
    for path in SPELLINGS:
        access = Access(rules=(AccessRule("deny", "path", path),))

        (rule,) = make_declared_policy(access, sso=False, blocked=False).rules

        assert rule.written == f"deny path {path}"


def test_a_live_host_has_the_spelling_that_pangolin_has_for_it(tmp_path):
    rules = {f"h{number}.example.com": f"deny path {path}" for number, path in enumerate(SPELLINGS)}
    with publishing(tmp_path) as publisher:
        publisher.ingresses(*(ingress(name[:2], name, rules=rule) for name, rule in rules.items()))
        publisher.deploy()

        lives = publisher.read_context(everything=True).snapshot.live

    assert {live.host: live.policy.rules[0].written for live in lives} == rules
    assert {live.host: live.spec.access.rules[0].written for live in lives} == rules


def hold_final_slash(*neighbours):
    """Return the digest and the reason of a held edit, beside hosts that have no final slash."""
    with new_host() as host:
        host.lab.settings["autoApprove"] = "explicit"
        for word in neighbours:
            host.lab.expose(word, rules="deny path /staff")
        host.deploy(rules="deny path /staff/*")
        run = host.deploy(rules="deny path /staff/")
        return digest(run, HOST), run.report["held"][0]["reason"]


def test_a_hold_is_the_same_beside_hosts_with_another_spelling():
    held_digest, reason = hold_final_slash("0", "z")

    assert mentions(reason, "deny path /staff/ replaces")
    assert (held_digest, reason) == hold_final_slash()
