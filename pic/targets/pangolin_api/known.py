"""Keeps the register's facts about an organisation, among them the time of the last deep read."""

from datetime import timedelta

from pic.model.published import Known, Published
from pic.model.register import Register, parse_time
from pic.planning.ownership.memory import matches_settings
from pic.settings.parse import Settings


def is_deep_read_due(known: Known, now: str, age: timedelta) -> bool:
    """Say whether the last deep read is at least `age` old; always True if `now` is unknown."""
    return not now or parse_time(known.read) + age <= parse_time(now)


def compute_after_run(
    stored: Register, published: Published | None, settings: Settings, now: str
) -> Known | None:
    """Return the facts about the organisation that the register should have after a run.

    The time of the last deep read becomes `now` if one was due, or if the register has no time for
    this organisation.

    Args:
        stored: The register before the run.
        published: The organisation as the run has read it; None if Pangolin did not answer.
        settings: The settings of the run.
        now: The time of the API server.
    """
    if published is None:
        return stored.known
    last_deep_read = now
    if stored.known and matches_settings(stored.known, settings) and not published.due:
        last_deep_read = stored.known.read
    return Known(
        url=settings.pangolin_url,
        org=settings.pangolin_org,
        stack_id=settings.stack_id,
        resource_segment=published.resource_segment,
        read=last_deep_read,
    )
