"""Tests which warnings Ingresses get as Events, and which of them are new."""

from collections.abc import Sequence
from dataclasses import replace

from pic.core import wording
from pic.model.ingress import Ingress, Owner
from pic.model.notices import Held, Notice, Reason, Ref, Verdict
from pic.report import event_texts
from pic.report.event_texts import MAX_MESSAGE, WARNINGS_A_RUN, EventText
from tests.support.wording import says

WEB = Ingress("prod", "web", "uid-1")
OWNER = Owner("prod", "web", "uid-1")


def notice(message: str, reason: Reason = Reason.INVALID_HOST, name: str = "web") -> Notice:
    return Notice(reason, Ref("Ingress", "prod", name), message)


def warned(*notices: Notice, ingresses: Sequence[Ingress] = (WEB,)) -> list[tuple[str, str, str]]:
    """Return each warning as Ingress, reason and message."""
    texts = event_texts.build_warning_texts(notices, ingresses)
    return [(text.ingress.name, text.reason, text.message) for text in texts]


def test_an_ingress_gets_one_text_for_each_reason() -> None:
    first, second = notice("b: no"), notice("gone", Reason.BACKEND_NOT_FOUND)

    assert event_texts.build_warning_texts([first, second], [WEB]) == (
        EventText(OWNER, "BackendNotFound", "gone"),
        EventText(OWNER, "InvalidHost", "b: no"),
    )


def test_several_warnings_with_one_reason_become_one_text_in_any_order() -> None:
    notices = [notice("c: no"), notice("a: no"), notice("b: no"), notice("a: no")]

    [(name, reason, text)] = warned(*notices)

    assert warned(*reversed(notices)) == [("web", "InvalidHost", text)] == [(name, reason, text)]
    assert says(text, "a: no", 2, "pic plan")


def test_a_long_text_is_cut_and_its_control_characters_are_escaped() -> None:
    [(_, _, text)] = warned(notice("\x1b" + "x" * 2000), notice("y"))

    assert (text[:7], len(text)) == ("\\u001bx", MAX_MESSAGE)
    assert says(text, 1, "pic plan", varying={"x{100,}": "<x>"})


def test_remarks_other_objects_and_ingresses_outside_the_cluster_get_no_text() -> None:
    tunnel = Notice(Reason.TUNNEL_NOT_FOUND, Ref("PangolinTunnel", "prod", "web"), "gone")
    others = [notice("x", Reason.BLOCK_ACCESS), notice("x", name="gone"), notice("x", name="file")]

    assert warned(tunnel, *others, ingresses=[WEB, Ingress("prod", "file", "")]) == []


def test_a_run_reports_a_bounded_number_of_warnings() -> None:
    count = WARNINGS_A_RUN + 5
    names = [f"web-{number:03}" for number in range(count)]
    ingresses = [Ingress("prod", name, f"uid-{name}") for name in reversed(names)]

    texts = warned(*(notice("x", name=name) for name in reversed(names)), ingresses=ingresses)

    assert [name for name, _, _ in texts] == names[:WARNINGS_A_RUN]


def test_a_text_is_reported_again_only_if_the_text_or_the_ingress_changes() -> None:
    before = event_texts.build_warning_texts([notice("a"), notice("x", Reason.EMPTY_HOST)], [WEB])
    reported = event_texts.list_digests(before)

    assert event_texts.select_unreported(before, reported) == ()
    assert event_texts.select_unreported(
        event_texts.build_warning_texts([notice("b")], [WEB]), reported
    ) == (EventText(OWNER, "InvalidHost", "b"),)
    recreated = Ingress("prod", "web", "uid-2")
    assert event_texts.select_unreported(
        event_texts.build_warning_texts([notice("a")], [recreated]), reported
    ) == (EventText(Owner("prod", "web", "uid-2"), "InvalidHost", "a"),)


def test_the_warning_of_an_opening_is_posted_and_leaves_the_next_run_idle() -> None:
    texts = event_texts.build_warning_texts([notice("a", Reason.AUTO_APPROVED)], [WEB])

    assert (len(texts), event_texts.list_digests(texts)) == (1, [])


def test_digests_are_sorted_and_short() -> None:
    first = event_texts.build_warning_texts([notice("a")], [WEB])
    second = event_texts.build_warning_texts([notice("b", Reason.EMPTY_HOST)], [WEB])

    digests = event_texts.list_digests([*first, *second])

    assert digests == event_texts.list_digests([*second, *first])
    assert [len(digest) for digest in digests] == [16, 16]


def test_the_event_of_a_held_change_has_its_digest_and_is_news_with_another_one() -> None:
    held = Held(
        "a.example.com",
        Verdict.WEAKENED,
        "prod",
        old="login",
        new="public",
        reason="",
        digest="0123abcd",
    )
    notices = [replace(notice("a.example.com keeps its login", Reason.HELD), host=held.host)]

    [event] = event_texts.build_warning_texts(notices, [WEB], [held])

    assert says(event.text, held.digest)
    [edited] = event_texts.build_warning_texts(notices, [WEB], [replace(held, digest="4567abcd")])
    assert event.digest != edited.digest
    with wording.use_renderer(wording.PlainPulumi()):
        assert event.digest == event_texts.build_warning_texts(notices, [WEB], [held])[0].digest


def test_the_event_of_several_held_changes_has_only_the_digest_of_the_one_that_it_shows() -> None:
    first = Held(
        "a.example.com",
        Verdict.WEAKENED,
        "prod",
        old="login",
        new="public",
        reason="",
        digest="0123abcd",
    )
    second = replace(first, host="b.example.com", digest="4567abcd")
    shown = replace(notice("a.example.com keeps its login", Reason.HELD), host=first.host)
    hidden = replace(notice("b.example.com keeps its login", Reason.HELD), host=second.host)

    [of_two_hosts] = event_texts.build_warning_texts([hidden, shown], [WEB], [first, second])
    too_long = replace(shown, message="x" * MAX_MESSAGE)
    [of_one_host] = event_texts.build_warning_texts([too_long, shown], [WEB], [first])

    assert says(of_two_hosts.text, first.digest)
    assert of_one_host.approval == ""
