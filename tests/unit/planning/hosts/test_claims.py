"""Tests who claims a host, and who gets a contested one."""

from pic.model.ingress import Ingress, Rule
from pic.model.names import NAME_LABEL, STACK_LABEL
from pic.model.notices import Notice, Reason, Ref
from pic.model.operators import Tunnel
from pic.model.snapshot import Snapshot, Unreadable
from pic.model.spec import Spec, TunnelRef
from pic.planning.decision_log import DecisionLog
from pic.planning.hosts.claims import Claim, ClaimedHost, ClaimReader
from pic.planning.hosts.precedence import settle_hosts
from pic.planning.notice_log import NoticeLog
from pic.planning.ownership.inventory import Inventory
from pic.planning.ownership.owner_kinds import Ownership
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.selection import Selected
from pic.settings.parse import Settings
from pic.snapshot.operator_object import OperatorObject
from pic.targets.operator.rules import OperatorRules
from tests.support.memories import forgetful
from tests.support.unworded import sentences, unworded
from tests.support.wording import says

MEMORY = forgetful(Ownership("pic.prod"))
EMPTY = Inventory((), MEMORY)


def claim(host: str, namespace: str, name: str, created: str = "") -> Claim:
    return Claim(host, Ingress(namespace, name, f"uid-{name}", created=created))


def test_hosts_are_sorted_by_host_with_the_oldest_claim_first() -> None:
    young, old = (
        claim("b.example", "prod", "young", "2025"),
        claim("b.example", "prod", "old", "2024"),
    )
    other = claim("a.example", "prod", "other")
    notices = DecisionLog()

    claimed_hosts = list(settle_hosts([young, other, old], EMPTY, MEMORY, notices))

    assert claimed_hosts == [
        ClaimedHost("a.example", (other,), None),
        ClaimedHost("b.example", (old, young), None),
    ]
    assert notices.list_notices() == ()


def test_the_loser_of_a_contest_gets_a_warning() -> None:
    lost, won = claim("a.example", "prod", "web", "2025"), claim("a.example", "test", "web", "2024")
    notices = DecisionLog()

    claimed_hosts = list(settle_hosts([lost, won], EMPTY, MEMORY, notices))

    assert [it.claims for it in claimed_hosts] == [(won,)]
    assert [it.ingress for it in claimed_hosts[0].refused] == [lost.ingress]
    assert unworded(notices.list_notices()) == (
        Notice(Reason.HOST_CONFLICT, Ref("Ingress", "prod", "web"), "", "a.example"),
    )
    assert says(sentences(notices.list_notices()), "a.example", "test/web")


def test_an_incumbent_counts_only_while_its_namespace_claims_the_host() -> None:
    live = OperatorObject("test", "x", "u", host="a.example", labels={STACK_LABEL: "pic.prod"})
    web = claim("a.example", "prod", "web")

    claimed_hosts = list(settle_hosts([web], Inventory([live], MEMORY), MEMORY, NoticeLog()))

    assert claimed_hosts == [ClaimedHost("a.example", (web,), None)]


def test_only_an_ingress_has_claims() -> None:
    notices = DecisionLog()
    claims = ClaimReader(OperatorRules(Snapshot(), Settings()), EMPTY, Settings(), notices)

    assert list(claims.claim_unreadable_hosts(Unreadable("Service", "prod", "web", "wrong"))) == []


def test_a_host_that_annotations_make_too_long_keeps_no_tunnel() -> None:
    ref = TunnelRef("edge", "net")
    labels = {STACK_LABEL: "pic.prod", NAME_LABEL: "web"}
    live = OperatorObject(
        "prod", "x", "u", host="a.example.com", labels=labels, spec=Spec(tunnel=ref)
    )
    snapshot = Snapshot("cluster-1", tunnels=(Tunnel("net", "edge", status="Ready"),))
    inventory, notices = Inventory([live], MEMORY), DecisionLog()
    claims = ClaimReader(OperatorRules(snapshot, Settings()), inventory, Settings(), notices)
    ingress = Ingress("prod", "web", "uid-web", rules=(Rule("a.example.com"),))
    options = IngressOptions(subdomain=".".join(["l" * 60] * 4))

    assert list(claims.claim_hosts(Selected(ingress, options, "edge"))) == []
    assert [notice.reason for notice in notices.list_notices()] == [Reason.INVALID_HOST]
