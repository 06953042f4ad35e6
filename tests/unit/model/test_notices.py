import pytest

from pic.model.notices import Level, Notice, Reason, Ref
from pic.model.reasons import ReasonOutcome
from tests.support.wording import says

WEB = Ref("Ingress", "prod", "web")


def test_advice_is_whole_sentences() -> None:
    texts = [text for it in Reason for text in (it.advice.cause, it.advice.remedy)]

    assert [text for text in texts if not text.endswith(".") or "  " in text] == []


def test_a_live_object_is_deleted_only_where_it_is_known_to_be_unwanted() -> None:
    deleting = {reason for reason in Reason if reason.advice.outcome is ReasonOutcome.DELETED}

    assert deleting == {
        Reason.API_HOST_PUBLISHED,
        Reason.EXTERNAL_NAME_REFUSED,
        Reason.HOST_NOT_ALLOWED,
        Reason.INVALID_HOST,
        Reason.PORT_NOT_ALLOWED,
    }


def test_a_reason_below_warning_affects_no_live_object() -> None:
    assert {reason.advice.outcome for reason in Reason if reason.level is Level.NORMAL} == {
        ReasonOutcome.NONE
    }


def test_the_reason_decides_the_level() -> None:
    assert Notice(Reason.BLOCK_ACCESS, WEB, "blocked").level is Level.NORMAL
    assert Notice(Reason.NO_RULES, WEB, "no rules").level is Level.WARNING


def test_notices_sort_by_object_host_reason_and_text() -> None:
    later = Notice(Reason.NO_RULES, WEB, "b")
    of_host = Notice(Reason.BLOCK_ACCESS, WEB, "a", "app.example.com")
    other = Notice(Reason.BLOCK_ACCESS, Ref("Ingress", "dev", "web"), "z", "z.example.com")
    earlier = Notice(Reason.NO_RULES, WEB, "a")

    notices = sorted([of_host, later, other, earlier], key=lambda notice: notice.order)

    assert notices == [other, earlier, later, of_host]


def test_the_text_of_an_object_without_a_namespace_is_its_name() -> None:
    assert [str(WEB), str(Ref("Setting", "", "events"))] == ["prod/web", "events"]


def test_an_urgent_notice_is_a_warning_whatever_its_reason() -> None:
    assert Notice(Reason.BEING_DELETED, WEB, "going", urgent=True).level is Level.WARNING


@pytest.mark.parametrize(
    "notice",
    [
        Notice(Reason.NO_RULES, WEB, "no rules"),
        Notice(Reason.NO_PATHS, WEB, "a.org has none", "a.org"),
        Notice(Reason.HELD, Ref("DNS record", "", "a.org/A"), "stays", "a.org"),
        Notice(Reason.NO_PATHS, WEB, "a.org", hosts=("a.org",)),
    ],
)
def test_the_text_of_a_notice_does_not_repeat_a_host(notice: Notice) -> None:
    assert notice.text == notice.message


@pytest.mark.parametrize(
    ("notice", "facts"),
    [
        (Notice(Reason.NO_PATHS, WEB, "no path", "a.example.com"), ["a.example.com"]),
        (Notice(Reason.NO_PATHS, WEB, "no", hosts=("a.org", "b.org")), ["a.org", "b.org"]),
        (Notice(Reason.NO_PATHS, WEB, "a.org", hosts=("a.org", "b.org")), ["b.org"]),
        (Notice(Reason.NO_PATHS, WEB, "no", hosts=tuple("abcdefg")), [2]),
    ],
    ids=["host", "hosts", "one-named", "many"],
)
def test_the_text_of_a_notice_adds_the_hosts_that_its_message_lacks(
    notice: Notice, facts: list[object]
) -> None:
    assert says(notice.text, notice.message, *facts)
    assert notice.text.count("a.org") <= 1
