"""Gets what needs the network, and runs tests/runners in a namespace that has only loopback.

Its arguments go to pytest.
"""

import os
import sys

from dev.runners import network, wheels
from dev.toolchain.context import Context
from dev.toolchain.errors import ToolchainError


def main() -> None:
    """Prepare, and become pytest; an expected error prints one message and no traceback."""
    if obstacle := network.obstacle():
        problem = f"cannot make a network namespace ({obstacle})"
        # `make ci` and the workflows set the variable, and must not lose these tests in silence.
        if os.environ.get("PIC_NEEDS_PROGRAMS"):
            sys.exit(f"test-runners: this user {problem}. Run it as root, on Linux")
        print(f"test-runners: skipped, because this user {problem}. Run it as root, on Linux")
        return
    try:
        wheels.fetch(Context(echo=lambda line: print(line, flush=True)))
    except (ToolchainError, OSError) as error:
        sys.exit(f"test-runners: {error}")
    pytest = [sys.executable, "-m", "pytest", "-q", "-rs", "tests/runners", *sys.argv[1:]]
    command = network.isolated(pytest)
    os.execvp(command[0], command)  # noqa: S606 - a shell is not needed


if __name__ == "__main__":
    main()
