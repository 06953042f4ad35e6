"""Tests plans, changes and reviews as plain text, and that the other forms agree with it."""

from dataclasses import replace

from pic.model.backends import Backend
from pic.model.host_status import PlanState
from pic.model.ingress import Owner
from pic.model.notices import Notice, Reason, Ref
from pic.model.plan import Plan
from pic.model.resources import FieldChange, LiveResource, Record, Resource
from pic.model.spec import HttpConfig, Spec, TunnelRef
from pic.planning.changes import Changes, Move, Update, Weakening
from pic.planning.guard.refusals import Refusal
from pic.report import page
from pic.report.plans import markdown, tables
from pic.report.plans import text as text_report
from pic.report.plans.review import StackRef, build
from pic.snapshot.operator_object import OperatorObject
from tests.support.outline import without_assets
from tests.support.statuses import with_statuses
from tests.support.wording import says

OWNER = Owner("prod", "web", "uid-1")


def resource(host: str, http: HttpConfig | None = None, *, kept: bool = False) -> Resource:
    http = http or HttpConfig()
    spec = Spec(tunnel=TunnelRef("home"), http=http, targets=(Backend("web", 80, "http"),))
    return Resource(host, "prod", f"pic-{host}", owners=(OWNER,), labels={}, spec=spec, kept=kept)


def live(host: str) -> LiveResource:
    return OperatorObject("prod", f"pic-{host}", "uid", host=host)


def test_an_empty_plan_is_one_line_of_counts() -> None:
    assert says(text_report.render_plan(Plan()), 0)


def test_a_plan_shows_hosts_then_records_then_notices_then_counts() -> None:
    public, bare = resource("a.org"), resource("b.org", HttpConfig(sso=True), kept=True)
    spec = replace(
        public.spec,
        tunnel=TunnelRef("home", "tunnels"),
        targets=(
            Backend("web", 80, "http", "/api", "prefix", 100),
            Backend("web", 8443, "https"),
        ),
    )
    blocked = resource("c.org", HttpConfig(sso=True, block_access=True))
    plan = with_statuses(
        Plan(
            resources=(
                replace(public, spec=spec),
                replace(bare, spec=replace(bare.spec, tunnel=None)),
                blocked,
            ),
            records=(Record("a.org", "10.0.0.1", (OWNER,)),),
            notices=(
                Notice(Reason.BLOCK_ACCESS, Ref("Ingress", "prod", "web"), "it blocks", "c.org"),
                Notice(Reason.EMPTY_HOST, Ref("Ingress", "prod", "web"), "no host"),
                Notice(Reason.SETTING_DIFFERS, Ref("Setting", "", "domains"), "it differs"),
            ),
        )
    )

    assert says(
        text_report.render_plan(plan),
        *("a.org", "b.org", "c.org", "tunnels/home", "/api → web:80", "https://web:8443"),
        *("10.0.0.1", "BlockAccess", "EmptyHost", "SettingDiffers", 3, 2),
    )


def test_no_changes_are_one_line() -> None:
    review = build(StackRef("pic", "prod"), Plan(), Changes("s", "c"))

    [line] = text_report.render_review(review).splitlines()

    assert says(line)


def test_changes_are_in_the_order_public_removed_changed() -> None:
    long = tuple(FieldChange(f"spec.f{number}", number, number + 1) for number in range(8))
    changes = Changes(
        "s",
        "c",
        created=(resource("new.org"), resource("safe.org", HttpConfig(sso=True))),
        updated=(
            Update(resource("b.org"), live("b.org"), (FieldChange("spec.name", None, "b.org"),)),
            Update(resource("c.org"), live("c.org"), long),
        ),
        removed=(live("gone.org"),),
        moved=(Move(replace(resource("m.org"), namespace="team"), live("m.org")),),
        weakened=(
            Weakening(resource("b.org"), "sso"),
            Weakening(resource("c.org"), "blockAccess"),
            Weakening(resource("c.org"), "role a\x1b[2J added"),
        ),
    )

    text = text_report.render_changes(changes)

    order = ["new.org", "b.org", "role a\\u001b[2J added", "gone.org", "m.org", "safe.org"]
    assert says(text, *order, "prod → team", "name: ", "f7: 7 → 8")
    assert sorted(order, key=text.index) == order


def test_a_host_that_is_no_longer_protected_becomes_public() -> None:
    current = replace(live("a.org"), spec=Spec(http=HttpConfig(sso=True)))
    field = FieldChange("spec.httpConfig.sso", old=True, new=False)
    changes = Changes("s", "c", updated=(Update(resource("a.org"), current, (field,)),))

    text = text_report.render_changes(changes)

    assert says(text, "a.org", "PUBLIC", "login → public")
    assert "sso" not in text


def test_values_of_fields_are_one_line_without_control_characters() -> None:
    field = FieldChange("spec.name", "a\x1b[2J\nb", ["c", None])
    changes = Changes("s", "c", updated=(Update(resource("a.org"), live("a.org"), (field,)),))

    assert says(text_report.render_changes(changes), "a\\u001b[2J\\u000ab", '["c", null]')


def test_a_review_ends_with_its_counts_and_only_verbose_shows_its_digest() -> None:
    notice = Notice(Reason.NO_RULES, Ref("Ingress", "prod", "web"), "no \x1b[2J rules")
    changes = Changes("s", "c", live_count=1, removed=(live("a.org"),))

    review = build(StackRef("pic", "prod"), Plan(notices=(notice,)), changes)

    text = text_report.render_review(review)
    assert says(text, "a.org", "NoRules", "No \\u001b[2J rules")
    assert "1 to remove" in text.splitlines()[-1]
    assert changes.digest not in text
    assert changes.digest in text_report.render_review(review, text_report.View(verbose=True))


def refused(*refusals: Refusal, acknowledgement: str = "") -> list[str]:
    changes = Changes("s", "")
    review = build(
        StackRef("pic", "prod"),
        Plan(),
        changes,
        refusals=refusals,
        acknowledgement=acknowledgement,
    )
    text = text_report.render_review(review)
    return text.replace(changes.digest, "DIGEST").splitlines()[:-2]


def test_a_refused_review_says_why_and_how_to_acknowledge_it() -> None:
    assert says(
        refused(Refusal("too many"), Refusal("too weak"), acknowledgement="abc"),
        *("too many", "too weak", "abc"),
        *("PIC_ACKNOWLEDGE=DIGEST", "pic up --stack prod --acknowledge DIGEST"),
    )


def test_a_refused_review_that_cannot_be_acknowledged_offers_no_command() -> None:
    lines = refused(Refusal("wrong cluster", acknowledgeable=False))

    assert says(lines, "wrong cluster")
    assert "--acknowledge" not in "".join(lines)


def test_text_markdown_and_html_agree_on_a_held_host_that_is_off() -> None:
    planned = resource("a.org", kept=True)
    off = replace(planned, spec=replace(planned.spec, enabled=False))
    plan = with_statuses(Plan(resources=(off,)))
    review = build(
        StackRef("pic", "prod"), plan, Changes("s", "c", created=(off,), statuses=plan.statuses)
    )

    access = tables.describe_access(off, PlanState.KEPT)
    assert says(access, "off")
    for text in (text_report.render_plan(plan), text_report.render_review(review)):
        assert access in text
    assert f"| {access} |" in markdown.render_plan(plan)
    assert access in markdown.render_review(review)
    assert f"{access}</p>" in page.render_review(review)
    for render in (text_report.render_review, markdown.render_review, page.render_review):
        assert "public" not in without_assets(render(review))
