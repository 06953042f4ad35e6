"""Words the holds that a review cannot promise. JSON keeps the words of the guard."""

from collections.abc import Iterator

from pic.planning.changes import Update

TITLE = "May be deployed without an approval"
LABEL = "may be held"
UNAPPROVED = "possibly without approval"
IF_HELD = "if pic holds the change"


def describe_unseen_loss(update: Update) -> Iterator[str]:
    """Yield a sentence if a host loses its login, and the plan only assumes another one."""
    if update.live.spec.policy.has_login and update.resource.unmanaged.unseen_login:
        yield (
            "The host loses its last login from an annotation. Unless it has one from the"
            " dashboard, the deployment holds this change or blocks the host."
        )
