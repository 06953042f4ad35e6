"""Tests that a report folds only those notices for which the first one speaks."""

from pic.model.files import Change, Unrendered
from pic.model.notices import Notice, Reason, Ref
from pic.planning.sources.files import make_unreviewed_warning
from pic.report.layout import groups


def sizes(notices):
    return [len(it.notices) for it in groups.group_by_cause(notices)]


def about(number):
    return Ref("Ingress", f"team-{number}", f"app-{number}")


def test_notices_that_differ_only_in_names_are_folded():
    message = "Service {} does not exist in namespace {}: create it, or correct the name"
    names = [("web", "shop"), ("api", "wiki"), ("db-1", "shop")]
    notices = [
        Notice(Reason.BACKEND_NOT_FOUND, Ref("Ingress", place, "a"), message.format(name, place))
        for name, place in names
    ]

    assert sizes(notices) == [3]


def test_each_cause_of_one_reason_has_a_group_of_its_own():
    keys = [("image.pullPolicy",), ("replicas",), ()]
    found = [Unrendered(about(at), Change.CHANGED, it) for at, it in enumerate(keys)]
    found.append(Unrendered(about(3), Change.CHANGED, why="the branch moves it to another file"))
    found.append(Unrendered(about(4), Change.CHANGED, cause="it belongs to pic"))

    assert sizes(list(map(make_unreviewed_warning, found))) == [3, 1, 1]


def test_the_same_words_about_two_annotations_are_two_causes():
    notices = [
        Notice(Reason.INVALID_ANNOTATION, about(at), "it must be true or false", annotation=it)
        for at, it in enumerate(("sso", "sso", "enabled"))
    ]

    assert sizes(notices) == [2, 1]
