"""Says how old pic's knowledge of a live host is."""

from collections.abc import Iterable

from pic.core.text import format_duration
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.knowledge import Knowledge
from pic.model.register import parse_time
from pic.model.resources import LiveResource

_JUST_NOW = 60  # seconds, because reading takes time


def map_access_knowledge(live: LiveResource) -> dict[Part, Knowledge]:
    """Return for each part of a host's policy whether pic has read it, remembers it or lacks it.

    Roles and users are left out unless SSO is on.
    """
    has_sso = live.policy.sso
    return {part: live.get_knowledge(part) for part in Part if has_sso or part not in MEMBERS}


def describe_age(parts: Iterable[Knowledge], now: str) -> str:
    """Return the age of the oldest reading among `parts`, as `… before this report`.

    The text is empty if that reading is at most a minute old, or if the times are unknown.
    """
    times = [parse_time(knowledge.at) for knowledge in parts if knowledge.at]
    if not (times and now):
        return ""
    seconds = int((parse_time(now) - min(times)).total_seconds())
    # The text avoids "ago", because someone may read a published report much later.
    return f"{format_duration(seconds)} before this report" if seconds > _JUST_NOW else ""
