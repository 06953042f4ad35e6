"""Words the protection of a host. Digests are made of these words, so they must stay."""

from pic.model.register import HostEntry

LOGIN, BLOCK, PRIVATE = "login", "access block", "private"


def protection(*, login: bool, block: bool, private: bool | None = False) -> str:
    """Return the protection of a host, as a report shows it."""
    words = [
        word for word, flag in ((PRIVATE if private else LOGIN, login), (BLOCK, block)) if flag
    ]
    return " and ".join(words) or "public"


def remembered(entry: HostEntry) -> str:
    """Return the same for a host in the register."""
    return protection(login=entry.has_login, block=entry.block_access, private=entry.access.private)
