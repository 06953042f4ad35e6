"""Parses the command line, runs a verb, and turns its errors into messages and exit codes."""

import argparse
import codecs
import io
import os
import re
import sys
import textwrap
import traceback
from collections.abc import Iterable, Mapping, Sequence
from difflib import get_close_matches
from importlib import import_module
from itertools import pairwise
from types import ModuleType
from typing import NoReturn

from pic.cli import abbreviations, exits, naming
from pic.cli.verbs import GROUPS, SUMMARIES
from pic.core import logs, windows
from pic.core.errors import EXIT_CODES, INTERRUPTED, PicError, RefusedError, SettingsError
from pic.core.logs import LogFormat
from pic.core.version import installed_version
from pic.report.advice import pages

DESCRIPTION = """\
Expose Kubernetes Ingresses through Pangolin, and in the local DNS of Pi-hole.

pic reads the Ingresses of a cluster and plans one PangolinResource for each
public host. It shows the difference from what is live, refuses dangerous
changes, and deploys the rest with Pulumi."""
FIRST_STEPS = """\
first steps:
  pic init --stack prod      bind a new stack to the current cluster
  pic doctor --stack prod    check that everything is in place
  pic diff --stack prod      show what a deployment would change
  pic up --stack prod        deploy it

Run pic VERB --help for the flags and examples of a verb, and pic help for guides."""
EPILOG = "\n".join(
    [
        FIRST_STEPS,
        "",
        "exit codes:",
        *(f"  {code:<4} {meaning}" for code, meaning in EXIT_CODES.items()),
    ]
)
# These start the engine, read its backend, or write the shell scripts of its plugins.
UNIX_VERBS = ("init", "doctor", "preview", "up", "history", "drift", "watch", "destroy")
# What these print is for other programs.
_DATA_VERBS = ("admission", "completion", "page", "snapshot")


class UsageError(Exception):
    """The command line is invalid.

    Attributes:
        prog: The command, such as `pic plan`.
        usage: Its usage lines.
    """

    def __init__(self, prog: str, usage: str, message: str) -> None:
        self.prog, self.usage = prog, usage
        super().__init__(message)


class Parser(argparse.ArgumentParser):
    """Raises an error for invalid usage, where argparse would print it and exit."""

    verb: argparse.ArgumentParser | None = None

    def error(self, message: str) -> NoReturn:
        """Raise the message of argparse.

        Raises:
            UsageError: Always.
        """
        raise UsageError(self.prog, self.format_usage(), self._with_nearest(message))

    def _with_nearest(self, message: str) -> str:
        if verb := re.match(r"argument VERB: invalid choice: '(.*?)'", message):
            advice = _nearest(verb[1], SUMMARIES) or ": pic --help lists them"
            return f"there is no verb {verb[1]}{advice}"
        if self.verb and (flag := re.match(r"unrecognized arguments: .*?(--[\w-]+)", message)):
            return message + _nearest(flag[1], re.findall(r"--[\w-]+", self.verb.format_usage()))
        return message


def _nearest(word: str, known: Iterable[str]) -> str:
    near = get_close_matches(word, known, n=1, cutoff=0.7)
    return f": did you mean {near[0]}?" if near else ""


class _Version(argparse.Action):
    """Prints the version. The action of argparse would need it at each start, which takes time."""

    def __call__(self, parser: argparse.ArgumentParser, *_: object, **__: object) -> NoReturn:
        print(f"pic {installed_version()}")
        parser.exit()


def _group(title: str) -> str:
    """Return a group of verbs as `pic --help` shows it."""
    lines = (
        textwrap.fill(summary, 80, initial_indent=f"  {name:<12}", subsequent_indent=" " * 14)
        for name, summary in GROUPS[title].items()
    )
    return "\n".join([f"{title}:", *lines])


def parser(words: Sequence[str]) -> Parser:
    """Return the parser of a command line.

    Only the verb that it names is loaded: the others would take most of the time of `pic --help`.
    """
    chosen = next((word for word in words if not word.startswith("-")), "")
    # After a verb, every word is for that verb: nothing can show the others.
    alone = chosen in SUMMARIES and chosen == words[0] and chosen != "completion"
    top = Parser(
        prog=naming.invoked(),
        usage="%(prog)s [-h] [--version] VERB ...",
        description=None if alone else "\n\n".join([DESCRIPTION, *map(_group, GROUPS)]),
        epilog=EPILOG,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    # argparse cannot group verbs, so its own list is hidden. But shtab completes nothing hidden.
    listed = None if chosen == "completion" else argparse.SUPPRESS
    verbs = top.add_subparsers(
        prog=top.prog, dest="verb", required=True, metavar="VERB", help=listed
    )
    for name, summary in SUMMARIES.items():
        if chosen in (name, "completion"):
            import_module(f"pic.cli.verbs.{name}").add(verbs)
        elif not alone:
            verbs.add_parser(name, help=summary)
    top.add_argument("--version", action=_Version, nargs=0, help="print the version of pic")
    top.set_defaults(parser=top)
    top.verb = verbs.choices.get(chosen)
    return top


def main(
    arguments: Sequence[str] | None = None, environment: Mapping[str, str] | None = None
) -> int:
    """Run a command line and return its exit code. An expected error is one clear message.

    Args:
        arguments: The words after `pic`; None takes those of this process.
        environment: The environment variables; None takes those of this process.
    """
    words = abbreviations.spelled_out(sys.argv[1:] if arguments is None else arguments)
    with naming.in_hints():
        try:
            options = parser(words).parse_args(words)
        except UsageError as error:
            return _report_usage(error, words)
    if isinstance(sys.stdout, io.TextIOWrapper):
        # The encoding of a terminal may lack the arrows in a report. That must not fail a run.
        codecs.register_error("pic-plain", _plain)
        sys.stdout.reconfigure(errors="pic-plain")
    is_data = options.verb in _DATA_VERBS or getattr(options, "output", "text") != "text"
    with naming.in_hints(stdout=not is_data, stderr=not options.log_format):
        logs.configure(_log_format(options.log_format), logs.INFO)
        code = _run(options, os.environ if environment is None else environment)
        # The last line of a log for programs is the error itself (docs/monitoring.md).
        if code and options.verbose and not options.log_format:
            _explain(code)
    return code


def _explain(code: int) -> None:
    """Say which pages explain an exit code."""
    for link in pages.of_exit_code(code):
        logs.log(logs.INFO, f"exit code {code}: {link}")


def _report_usage(error: UsageError, words: Sequence[str]) -> int:
    # The flags are not parsed, so the words themselves must say whether to log.
    log_format = next((entry for entry in LogFormat if _selects(entry, words)), None)
    if log_format is None:
        print(f"{error.usage}{error.prog}: error: {error}", file=sys.stderr)
        if "--verbose" in words:
            logs.configure(None, logs.INFO)
            _explain(SettingsError.exit_code)
    else:
        logs.configure(log_format, logs.INFO)
        logs.log(logs.ERROR, f"{error.prog}: {error}", exit_code=SettingsError.exit_code)
    return SettingsError.exit_code


def _selects(log_format: LogFormat, words: Sequence[str]) -> bool:
    in_two_words = ("--log-format", log_format) in pairwise(words)
    return in_two_words or f"--log-format={log_format}" in words


def _log_format(value: str | None) -> LogFormat | None:
    return LogFormat(value) if value else None


def _plain(error: UnicodeError) -> tuple[str | bytes, int]:
    """Write pic's own signs in ASCII, and any other character as an escape."""
    if not isinstance(error, UnicodeEncodeError):
        raise error
    text = error.object[error.start : error.end].translate(_IN_ASCII)
    return text.encode("ascii", "backslashreplace").decode(), error.end


_IN_ASCII = str.maketrans({"→": "->", "…": "...", "·": "-"})


def _run(options: argparse.Namespace, environment: Mapping[str, str]) -> int:
    try:
        if options.verb in UNIX_VERBS:
            windows.refuse(f"pic {options.verb}")
        exit_code: int = options.run(options, environment)
        sys.stdout.flush()
    except PicError as error:
        digest = error.digest if isinstance(error, RefusedError) else ""
        exits.fail(options, exits.with_stack(str(error), options), error.exit_code, digest)
        return error.exit_code
    except BrokenPipeError:
        # The reader, such as `head`, has closed the pipe. Python would flush into it at exit.
        os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return 0
    except KeyboardInterrupt:
        exits.fail(options, "interrupted", INTERRUPTED)
        return INTERRUPTED
    except Exception:
        if not options.log_format:
            raise
        logs.log(logs.ERROR, "unexpected error", error=traceback.format_exc(), exit_code=1)
        return 1
    return exit_code


class _Command(ModuleType):
    """Lets this module be called: the command of the first release calls `pic.cli.main()`."""

    __call__ = staticmethod(main)


sys.modules[__name__].__class__ = _Command
