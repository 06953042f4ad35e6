"""Says why a run failed. Apart from `common`, so that `pic --help` loads no planning."""

import argparse

from pic.core import logs


def fail(options: argparse.Namespace, message: str, exit_code: int, digest: str = "") -> None:
    """Print or log why a run ends with a code other than 0.

    Args:
        options: With `--log-format`, the exit code and the digest become fields of the line.
        message: The reason.
        exit_code: The exit code of the run.
        digest: The digest that acknowledges the refused changes; empty if there is none.
    """
    fields: dict[str, logs.Field] = {
        "exit_code": exit_code,
        **({"digest": digest} if digest else {}),
    }
    logs.log(logs.ERROR, message, **(fields if options.log_format else {}))
