"""Says why a run failed. Apart from `common`, so that `pic --help` loads no planning."""

import argparse
import re

from pic.core import logs

_PROPOSED = re.compile(r"\bpic (?:up|destroy)(?= --(?!stack))")
_STACK_ID = re.compile(r"(pic:)?stackId=\w+")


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
    logs.log(logs.ERROR, worded(message, options), **(fields if options.log_format else {}))


def worded(text: str, options: argparse.Namespace) -> str:
    """Return a text with the advice that fits a `pic.Exposure`, if the verb is about one."""
    component = getattr(options, "component", None)
    return component.reworded(text) if component else text


def with_stack(text: str, options: argparse.Namespace) -> str:
    """Put the flags that name the user's stack into the commands that a text proposes."""
    stack = getattr(options, "stack", None)
    ids = [it for it in getattr(options, "config", ()) if _STACK_ID.fullmatch(it)]
    flags = f" --stack {stack}" + "".join(f" --config {it}" for it in ids)
    return _PROPOSED.sub(lambda it: it[0] + flags, text) if stack else text
