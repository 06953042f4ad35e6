"""Tests what a review contains."""

from dataclasses import replace

import pytest

from pic.model.access_control.access import Access as Parts
from pic.model.access_control.access import parse_rule
from pic.model.access_control.policy import AccessLevel
from pic.model.backends import Backend
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.resources import LiveResource, Resource
from pic.model.serialise import Json
from pic.model.spec import HttpConfig, Spec
from pic.planning.changes import Changes, Move, Update, Weakening
from pic.planning.guard.refusals import Refusal
from pic.report.plans import markdown as markdown_report
from pic.report.plans import review
from pic.report.plans import text as text_report
from pic.report.plans.review import Review, StackRef
from pic.snapshot.operator_object import OperatorObject
from tests.support.wording import says

PROD = StackRef("pic", "prod")
NONE = Changes("pic.prod", "cluster-1")
PUBLIC, LOGIN = HttpConfig(), HttpConfig(sso=True)
BLOCKED = HttpConfig(sso=True, block_access=True)
WEB = Ref("Ingress", "prod", "web")


def spec(http: HttpConfig, *, enabled: bool | None = True) -> Spec:
    return Spec(enabled=enabled, http=http, targets=(Backend("web", 80, "http"),))


def wanted(host: str, http: HttpConfig = PUBLIC, namespace: str = "prod") -> Resource:
    return Resource(host, namespace, f"pic-{host}", owners=(), labels={}, spec=spec(http))


def live(host: str, http: HttpConfig = PUBLIC, *, enabled: bool | None = True) -> LiveResource:
    return OperatorObject(
        "prod", f"pic-{host}", f"uid-{host}", host=host, spec=spec(http, enabled=enabled)
    )


def update(host: str, current: LiveResource, http: HttpConfig = PUBLIC) -> Update:
    return Update(wanted(host, http), current, ())


@pytest.mark.parametrize(
    ("value", "access"),
    [
        (spec(PUBLIC), AccessLevel.PUBLIC),
        (spec(PUBLIC, enabled=None), AccessLevel.PUBLIC),
        (spec(LOGIN), AccessLevel.LOGIN),
        (spec(BLOCKED), AccessLevel.BLOCKED),
        (spec(PUBLIC, enabled=False), AccessLevel.OFF),
        (replace(spec(PUBLIC), access=Parts(emails=("a@example.com",))), AccessLevel.LOGIN),
        (
            replace(spec(LOGIN), access=Parts(rules=(parse_rule("allow ip 10.0.0.1"),))),
            AccessLevel.LOGIN_OR_RULE,
        ),
        (
            replace(spec(LOGIN), access=Parts(rules=(parse_rule("allow path /*"),))),
            AccessLevel.PUBLIC,
        ),
    ],
)
def test_the_access_of_a_host_depends_on_its_spec(value: Spec, access: AccessLevel) -> None:
    assert value.policy.level is access


def test_hosts_become_public_when_new_moved_switched_on_or_no_longer_protected() -> None:
    changes = replace(
        NONE,
        created=(wanted("new"), wanted("safe", LOGIN)),
        updated=(
            update("login", live("login", LOGIN)),
            update("blocked", live("blocked", BLOCKED)),
            update("off", live("off", enabled=False)),
            update("as-before", live("as-before")),
            update("half", live("half", BLOCKED), LOGIN),
        ),
        moved=(
            Move(wanted("moved", namespace="team"), live("moved", LOGIN)),
            Move(wanted("moved-as-before", namespace="team"), live("moved-as-before")),
        ),
    )

    openings = review.build(PROD, Plan(), changes).openings

    assert [(it.subject, it.before) for it in openings] == [
        (wanted("blocked"), AccessLevel.BLOCKED),
        (wanted("login"), AccessLevel.LOGIN),
        (wanted("moved", namespace="team"), AccessLevel.LOGIN),
        (wanted("new"), None),
        (wanted("off"), AccessLevel.OFF),
    ]


def test_a_host_that_loses_login_and_block_is_one_loss() -> None:
    a, b = wanted("a", BLOCKED), wanted("b")
    weakened = (Weakening(b, "sso"), Weakening(a, "sso"), Weakening(b, "blockAccess"))

    losses = review.build(PROD, Plan(), replace(NONE, weakened=weakened)).losses

    assert [(it.subject, it.lost, it.after) for it in losses] == [
        (a, ("login",), AccessLevel.BLOCKED),
        (b, ("login", "block"), AccessLevel.PUBLIC),
    ]


NOTICES = (
    Notice(Reason.BLOCK_ACCESS, WEB, "blocks"),
    Notice(Reason.EMPTY_HOST, WEB, "no host"),
    Notice(Reason.NO_RULES, WEB, "no rules"),
)


def test_without_a_branch_all_notices_are_shown_with_the_warnings_first() -> None:
    whole = review.build(PROD, Plan(notices=NOTICES), NONE)

    assert [notice.message for notice in whole.notices] == ["no host", "no rules", "blocks"]
    assert whole.hidden_notices is None


def test_with_a_branch_only_its_own_notices_are_shown() -> None:
    other = Notice(Reason.NO_PATHS, WEB, "no paths")
    whole = review.build(PROD, Plan(notices=NOTICES), NONE)

    shown = review.hide_notices(whole, {NOTICES[0], NOTICES[1], other})

    assert shown.notices == (NOTICES[2],)
    assert shown.hidden_notices == 2


MANY, WEAK = Refusal("too many"), Refusal("too weak")
OTHER_CLUSTER = Refusal("wrong cluster", acknowledgeable=False)


def refused(*refusals: Refusal, acknowledgement: str = "") -> Review:
    return review.build(PROD, Plan(), NONE, refusals=refusals, acknowledgement=acknowledgement)


def test_a_refused_review_mentions_an_acknowledgement_of_other_changes() -> None:
    plain = refused(MANY, WEAK)

    assert (plain.refusals, plain.acknowledgeable) == ((MANY, WEAK), True)
    assert plain.stale_acknowledgement == ""
    assert refused(MANY, WEAK, acknowledgement="abc").stale_acknowledgement == "abc"
    assert refused(MANY, WEAK, acknowledgement=NONE.digest).stale_acknowledgement == ""


def test_a_refusal_that_cannot_be_acknowledged_mentions_no_acknowledgement() -> None:
    mixed = refused(MANY, OTHER_CLUSTER, acknowledgement="abc")

    assert mixed.refusals == (MANY, OTHER_CLUSTER)
    assert (mixed.acknowledgeable, mixed.stale_acknowledgement) == (False, "")


def test_an_acknowledgement_is_not_stale_if_the_guard_allows_the_changes() -> None:
    assert refused(acknowledgement="abc").stale_acknowledgement == ""


def refusal_json(value: Review) -> object:
    as_json: Json = review.as_json(value)
    return as_json["refusal"]


def test_the_json_of_a_refusal_shows_how_to_acknowledge_it() -> None:
    assert refusal_json(refused(MANY, acknowledgement="abc")) == {
        "reasons": ["too many"],
        "staleAcknowledgement": "abc",
        "command": f"pic up --stack prod --acknowledge {NONE.digest}",
        "variable": f"PIC_ACKNOWLEDGE={NONE.digest}",
    }


def test_the_json_of_a_refusal_that_cannot_be_acknowledged_has_no_command() -> None:
    assert refusal_json(refused(OTHER_CLUSTER)) == {
        "reasons": ["wrong cluster"],
        "staleAcknowledgement": None,
        "command": None,
        "variable": None,
    }


def test_the_json_of_an_object_without_a_host_has_null() -> None:
    changes = replace(NONE, removed=(replace(live("a"), host=""),))

    assert review.as_json(review.build(PROD, Plan(), changes))["removed"] == [
        {"host": None, "namespace": "prod", "name": "pic-a"}
    ]


def test_a_host_that_only_another_controller_protects_is_public_with_that_remark() -> None:
    warning = Notice(Reason.FOREIGN_PROTECTION, WEB, "auth-url has no effect", "new")
    other = Notice(Reason.INVALID_PATH, WEB, "odd", "other")
    changes = replace(
        NONE,
        created=(wanted("new"), wanted("other")),
        updated=(update("was", live("was", LOGIN)),),
    )

    built = review.build(
        PROD, Plan(notices=(warning, other, replace(warning, host="was"))), changes
    )

    remark = warning.message
    assert built.select_unshown_remarks(()) == {"new": remark, "other": "", "was": remark}
    assert built.select_unshown_remarks([warning]) == {"other": "", "was": remark}
    assert review.as_json(built)["public"] == [
        {"host": "new", "before": "new", "remark": "auth-url has no effect"},
        {"host": "other", "before": "new", "remark": None},
        {"host": "was", "before": "login", "remark": "auth-url has no effect"},
    ]
    for text in (text_report.render_review(built), markdown_report.render_review(built)):
        assert says(text, "new", "was")
        assert text.partition("<details>")[0].count("auth-url has no effect") == 2
