"""Tests the tables, the counts and the footer of a review."""

from collections.abc import Iterable
from dataclasses import replace

from pic.model.access_control.access import Access
from pic.model.access_control.policy import AccessPolicy
from pic.model.backends import Backend
from pic.model.host_kinds import IN_PANGOLIN
from pic.model.host_status import PlanState
from pic.model.ingress import Owner
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.resources import UNKNOWN_ACCESS, FieldChange, LiveResource, Record, Resource
from pic.model.spec import Spec, TunnelRef
from pic.planning.changes import Changes, Move, Update, Weakening
from pic.report.layout.sections import Section
from pic.report.plans import comment_lists, ingress_words, summary, tables
from pic.report.plans.review import Review, StackRef, build, hide_notices
from pic.snapshot.operator_object import OperatorObject
from pic.targets.pangolin_api.host import PangolinHost
from tests.support.statuses import with_statuses
from tests.support.wording import says

PROD = StackRef("pic", "prod")
NONE = Changes("pic.prod", "cluster-1")
WEB = Ref("Ingress", "prod", "web")
WARNING, REMARK = Notice(Reason.NO_RULES, WEB, "no rules"), Notice(Reason.BLOCK_ACCESS, WEB, "shut")


def wanted(host: str, namespace: str = "prod") -> Resource:
    targets = (Backend("web", 80, "http"), Backend("api", 8443, "https", "/api", "prefix"))
    spec = Spec(tunnel=TunnelRef("home"), targets=targets)
    return Resource(host, namespace, f"pic-{host}", owners=(), labels={}, spec=spec)


def live(host: str) -> LiveResource:
    return OperatorObject("prod", f"pic-{host}", "uid", host=host)


def titles(sections: Iterable[Section]) -> list[str]:
    return [section.title for section in sections]


def reviewed(changes: Changes, *notices: Notice) -> Review:
    return build(PROD, Plan(notices=notices), changes)


def counts(changes: Changes, *notices: Notice) -> str:
    return summary.format_totals(replace(reviewed(changes, *notices), kind=IN_PANGOLIN))


def test_counts_leave_out_what_is_zero() -> None:
    assert says(counts(replace(NONE, removed=(live("r"),) * 3)), 3)


def test_counts_are_in_the_singular_and_in_the_plural() -> None:
    one = replace(
        NONE,
        created=(wanted("a"),),
        removed=(live("r"),),
        moved=(Move(wanted("m", "team"), live("m")),),
        updated=(Update(wanted("u"), live("u"), ()),),
        weakened=(Weakening(wanted("w"), "sso"),),
    )
    more = replace(one, created=(wanted("a"), wanted("b")))

    assert says(counts(one, WARNING, REMARK), 1)
    branch = hide_notices(reviewed(more, WARNING, replace(WARNING, message="x")), ())
    assert says(summary.format_totals(branch), 2, 1)


def test_the_riskiest_change_comes_first_and_empty_lists_are_left_out() -> None:
    fields = (FieldChange("x", None, ["y"]), FieldChange("z", "", "w"))
    changes = replace(
        NONE,
        created=(wanted("a"),),
        removed=(live(""),),
        moved=(Move(wanted("m", "team"), live("m")),),
        updated=(Update(wanted("u"), live("u"), fields),),
    )

    review = replace(build(PROD, Plan(notices=(WARNING,)), changes), kind=IN_PANGOLIN)

    warned, changed = comment_lists.build_lists(review)

    assert [it.label for _, it in warned.items] == ["NoRules"]
    blocks = [it for _, it in changed.items]
    assert [it.sign + it.name for it in blocks] == ["+a", "-prod/pic-", "~m", "~u"]
    assert blocks[-1].details == ('x: (absent) → ["y"]', 'z: "" → w')


def test_a_plan_has_resources_records_and_notices() -> None:
    owner = Owner("prod", "web", "uid")
    bare = replace(wanted("b"), kept=True, spec=Spec(), owners=(owner,))
    plan = with_statuses(
        Plan(resources=(bare,), records=(Record("a", "10.0.0.1", (owner,)),), notices=(REMARK,))
    )

    sections = list(tables.build_plan_sections(plan))

    assert says([*titles(sections), tables.describe_access(bare, PlanState.KEPT)], "public")
    assert [section.rows for section in sections] == [
        (("b", "Ingress prod/web", None, tables.describe_access(bare, PlanState.KEPT), None),),
        (("a", "10.0.0.1"),),
        (("Normal", "BlockAccess", "Ingress prod/web", "shut"),),
    ]


def test_the_footer_counts_the_notices_that_are_not_shown() -> None:
    plan = Plan(notices=(WARNING, REMARK))
    nameless = replace(NONE, cluster_id="")

    assert says(summary.format_footer(build(PROD, Plan(), NONE)), "cluster-1")
    assert says(
        summary.format_footer(hide_notices(build(PROD, plan, NONE), {REMARK})), "cluster-1", 1
    )
    assert says(
        summary.format_footer(hide_notices(build(PROD, plan, nameless), {WARNING, REMARK})), 2
    )


def test_a_tunnel_has_a_namespace_if_the_spec_has_one() -> None:
    remote = replace(wanted("a"), spec=Spec(tunnel=TunnelRef("home", "net")))

    assert tables.format_tunnel(remote) == "net/home"
    assert tables.format_tunnel(wanted("a")) == "home"
    assert tables.format_tunnel(replace(remote, spec=Spec())) == ""


def test_the_access_of_a_host_has_the_numbers_of_what_limits_and_widens_it() -> None:
    plain = wanted("u")
    access = Access(roles=("A", "B"), emails=("a@example.com",), rules=())
    limited = replace(plain, spec=replace(plain.spec, access=access), kept=True)

    assert says(tables.describe_access(limited, PlanState.KEPT), "login", 2, 1)


def test_a_credential_of_others_is_not_absent_and_unread_access_is_no_change() -> None:
    live = PangolinHost("apps", "web", "7", host="web.example.com", found=AccessPolicy(password=""))
    fields = (FieldChange("spec.access.passwordSecret", None, "apps/door 1 1"), UNKNOWN_ACCESS)

    lock, unread = map(
        ingress_words.format_field_change, tables.list_field_changes(Update(None, live, fields))
    )

    assert says(lock, tables.BY_HAND, "apps/door", 1)
    assert says(unread)
