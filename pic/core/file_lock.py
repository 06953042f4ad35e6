"""Takes the lock of an open file or folder, which the system releases when its holder ends."""

lazy import fcntl


def try_lock(handle: int) -> bool:
    """Take the lock, and return False if another process has it."""
    try:
        fcntl.flock(handle, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True
