"""The table shows the old and the new list for an added role, user or address."""

from dataclasses import replace

import pytest

from pic.forge import offer
from pic.model.notices import Held, Verdict
from pic.report.layout import markup
from pic.report.plans import change_rows, markdown
from tests.support.commits import ingress
from tests.support.fakes import run_pic
from tests.support.reviews import write

WITHOUT_LISTS = Held(
    "a.example.com",
    Verdict.WEAKENED,
    "a",
    old="roles",
    new="role B added",
    reason="",
    digest="0" * 16,
)
HELD = replace(WITHOUT_LISTS, member_lists=("roles: A", "roles: A, B"))
LONG = replace(HELD, member_lists=("roles: A", f"roles: {'A, ' * 100}B"))


@pytest.fixture(autouse=True)
def root(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(
    ("key", "noun", "old", "new"),
    [
        ("sso_roles", "roles", "Member", "Member, Ops"),
        ("sso_roles", "roles", "Member", "Ops"),
        ("sso_users", "users", "ann", "ann, bob"),
        ("whitelist_emails", "whitelist", "a@example.com", "a@example.com, b@example.com"),
    ],
)
def test_the_table_has_both_lists(capsys, key, noun, old, new):
    write("base", {"a.yaml": [ingress("a", **{key: old})]})
    write("branch", {"a.yaml": [ingress("a", **{key: new})]})

    flags = "--offline", "--base=base", "--manifests=branch", "--output=markdown"
    _, out, _ = run_pic(capsys, "diff", *flags)

    assert f"| {noun}: {old} | {noun}: {new} |" in out.replace("`", "")


@pytest.mark.parametrize(
    ("new", "lets_more_in"), [("KIM@example.com", False), ("LEE@example.com", True)]
)
def test_a_review_ignores_the_letter_case_of_a_user(capsys, new, lets_more_in):
    write("base", {"a.yaml": [ingress("a", sso_users="kim@example.com")]})
    write("branch", {"a.yaml": [ingress("a", sso_users=new)]})

    flags = "--offline", "--base=base", "--manifests=branch", "--output=markdown"
    _, out, _ = run_pic(capsys, "diff", *flags)

    assert ("| users: " in out.replace("`", "")) is lets_more_in


@pytest.mark.parametrize(
    ("shown", "held", "is_accepted"),
    [
        (HELD, HELD, True),
        (WITHOUT_LISTS, HELD, True),
        (LONG, LONG, True),
        (replace(HELD, member_lists=("roles: A", "roles: A")), HELD, False),
    ],
    ids=["lists", "earlier release", "long list", "forged"],
)
def test_a_row_is_approved_only_if_it_shows_the_new_member(shown, held, is_accepted):
    row = markup.format_row(
        [*markdown.format_fact_cells(change_rows.build_held_row(shown)), "Why."]
    )
    comment = offer.format_comment("prod", "abc", f"### Review\n\n{markdown.HEADER}\n{row}\n")

    assert offer.shows_change(comment, "prod", "abc", held) is is_accepted


def review_edit(capsys, before, after, *flags):
    write("base", {"a.yaml": [ingress("a", **before)]})
    write("branch", {"a.yaml": [ingress("a", **after)]})
    return run_pic(capsys, "diff", "--offline", "--base=base", "--manifests=branch", *flags)[1]


def test_a_removed_rule_stands_on_the_side_that_has_it(capsys):
    out = review_edit(capsys, {"rules": "deny path /a"}, {}, "--output=markdown")

    assert "| rules with deny path `/a` | rules without deny path `/a` |" in out


def test_a_further_user_is_no_loss_of_protection(capsys):
    out = review_edit(
        capsys, {"sso_users": "ann"}, {"sso_users": "ann, bob"}, "--config=autoApprove=explicit"
    )

    assert out.endswith("1 host lets more visitors in.\n")


def test_a_quoted_value_is_one_piece_of_code(capsys):
    assert "`'yes please do'`," in review_edit(
        capsys, {}, {"sso": "yes please do"}, "--output=markdown"
    )


@pytest.mark.parametrize(
    ("old", "new", "posted"),
    [
        ("rules", "deny path /a removed", "deny path `/a` removed"),
        ("roles", 'role "a b c" added', 'role `"a` b `c"` added'),
    ],
)
def test_a_row_that_a_release_has_posted_is_still_approved(old, new, posted):
    held = replace(HELD, old=old, new=new)
    change = f"**lets more visitors in** (held) `{held.digest}`"
    row = f"| `a.example.com` | {change} | {old} | {posted} | Why. |"
    comment = offer.format_comment("prod", "abc", f"### Review\n\n{markdown.HEADER}\n{row}\n")

    assert offer.shows_change(comment, "prod", "abc", held)
