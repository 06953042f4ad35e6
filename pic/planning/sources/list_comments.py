"""Warns of a comment in an annotation's list that may have swallowed later items. No I/O."""

from collections.abc import Iterator, Sequence

from pic.core import lists
from pic.core.text import clip_text
from pic.model.access_control.access import AccessRule
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.ingress import Ingress
from pic.model.notices import Problem, Reason
from pic.planning.sources import access_values
from pic.planning.sources.keys import PASSING, PREFIX

_RULES = f"{PREFIX}{PASSING[Part.RULES]}"
# The annotations of pic that list who gets in.
ACCESS_LISTS = tuple(PASSING[part] for part in (*MEMBERS, Part.EMAILS, Part.RULES))
_MOST_SHOWN = 200


def check_list(key: str, text: str) -> Iterator[Problem]:
    """Yield a warning if the valid list of the annotation `key` has such a comment.

    Unlike other doubts, it is a warning in every run. An item that is added after the comment
    changes no host, so no deployment would show a doubt about it.
    """
    if comments := _find_comments(key, text):
        shown = clip_text(" ".join(comments), _MOST_SHOWN)
        message = (
            f"pic ignores {shown!r} in {key}, because a comment runs to the end of its line, and"
            " YAML joins the lines below >-. pic cannot see whether your list is below | or >-."
            " In both cases, move the comment to a line above the annotation's name"
        )
        yield Problem(Reason.RULE_DOUBTFUL, message, urgent=True)


def find_swallowed_rules(source: Ingress) -> set[AccessRule]:
    """Return each rule that such a comment has in the rules of a source."""
    try:
        comments = _find_comments(_RULES, (source.annotations.get(_RULES) or "").strip())
    except access_values.UnusableError:
        return set()
    return {rule for comment in comments for rule in access_values.find_rules_in_comment(comment)}


def _find_comments(key: str, text: str) -> Sequence[str]:
    if key == _RULES:
        return access_values.find_doubtful_rule_comments(text)
    return lists.find_doubtful_comments(text)
