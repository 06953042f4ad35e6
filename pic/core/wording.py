"""Formats remedies, settings and commands for the way in which this process runs pic.

The entry point chooses one renderer, as it would choose a locale. A message calls the renderer when
it is made, so it cannot be a constant of a module. Nothing changes a message afterwards.

No code searches a message either: a fact such as the digest is in the `remedy` of a notice or an
error. A new remedy is a class in `pic.core.remedies` and a case in `Renderer.advise`. A watcher and
its runs compare hashes of their warnings, so they must choose the same renderer.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, replace
from typing import ClassVar, Self, assert_never

from pic.core import credentials
lazy from pic.core.remedies import (
    Adopt,
    Approve,
    CreateSite,
    Deploy,
    Init,
    NewKey,
    Remedy,
    RenameSite,
    Set,
    UseSite,
)

# A table is built before the renderer is chosen, so it holds a function for a text that needs one.
type Text = str | Callable[[], str]

# The manifests of a pod set these, so that each of its processes gives the same advice.
WATCHER_VARIABLE = "PIC_WATCHER"
CHART_VARIABLE = "PIC_CHART"
# Tells the runs of a watcher that its stack has no file, and comes from variables.
VARIABLES_VARIABLE = "PIC_FROM_VARIABLES"
# Tells the processes that pic starts which words start pic in the user's shell.
PROGRAM_VARIABLE = "PIC_PROGRAM"
# The job of a schedule sets this for its `pic up`.
SCHEDULE_VARIABLE = "PIC_SCHEDULE"
KEY_PAGE = "in the dashboard of Pangolin under Organization > API Keys"
# Marks a text to copy, in the format of a report.
type Quote = Callable[[str], str]


@dataclass(frozen=True, kw_only=True)
class Renderer:
    """Advises the user of the command. Subclasses adapt the advice to the other ways to run pic.

    Attributes:
        program: The words that start pic in the user's shell.
        stack_flags: The flags with which the user has named the stack, such as `--stack prod`.
        password_variable: The variable in which the user has given the password of Pi-hole.
        is_offline: Whether the run reads only files, and so may have no settings at all.
        checks_protection: Whether the user deploys with `--check-protection`, which repairs edits
            from the dashboard without `--full`.
        is_component: Whether the user has a `pic.Exposure`, and so no stack file and no `pic up`.
        is_scheduled: Whether a scheduled job deploys, so that no command line can be copied for it.
    """

    is_component: ClassVar[bool] = False
    is_scheduled: ClassVar[bool] = False

    program: str = "pic"
    stack_flags: str = ""
    password_variable: str = credentials.PIHOLE_PASSWORD
    is_offline: bool = False
    checks_protection: bool = False

    def with_stack(self, stack: str) -> Self:
        """Return a renderer that names the stack, even if the user has not."""
        if "--stack " in self.stack_flags:
            return self
        return replace(self, stack_flags=f"--stack {stack} {self.stack_flags}".rstrip())

    def name_setting(self, key: str) -> str:
        """Return the name under which the user sets a setting."""
        return f"pic:{key}"

    def name_api_key(self) -> str:
        """Return where the user keeps Pangolin's API key."""
        return "PANGOLIN_API_KEY"

    def name_pihole_password(self) -> str:
        """Return where the user keeps the password of Pi-hole."""
        return self.password_variable

    def advise_api(self) -> str:
        """Return the clause that advises the Integration API in place of an operator."""
        if self.is_offline:
            return "plan for the Integration API with --config targets=pangolin-api"
        return "use the target pangolin-api"

    def format_command(self, verb: str, arguments: str = "") -> str:
        """Return a command line of pic."""
        # A command with flags is there to be copied, so it must not change another stack.
        names_stack = verb in ("up", "destroy") and arguments
        parts = (self.program, verb, self.stack_flags if names_stack else "", arguments)
        return " ".join(filter(None, parts))

    def format_stack_command(self, verb: str, arguments: str = "") -> str:
        """Return a command line that names the stack if the user must."""
        return " ".join(filter(None, (self.format_command(verb), self.stack_flags, arguments)))

    def format_overview_command(self) -> str:
        """Return the command that lists every source with its hosts."""
        return self.format_command("plan", "--all")

    def name_deployer(self) -> str:
        """Name the command or process that deploys the stack, as the subject of a sentence."""
        return self.format_command("up")

    def format_approval(self, digest: str) -> str:
        """Return the text that the user copies to approve a digest."""
        return self.format_command("up", f"--acknowledge {digest}")

    def advise_approval(self, digest: str) -> str:
        """Return the text that follows a lead such as `To approve:`. A command alone is enough."""
        return self.format_approval(digest)

    def advise_passing_check(self, digest: str, quote: Quote = str) -> str:
        """Return the clause that says how a refused review passes; empty if none has to."""
        return f"set {quote(f'PIC_ACKNOWLEDGE={digest}')} in the environment of this check"

    def advise(self, remedy: Remedy) -> str:  # noqa: C901, PLR0911 - one for each remedy
        """Return a remedy as an imperative clause, without a capital or a full stop."""
        match remedy:
            case Approve(digest):
                return f"run {self.format_approval(digest)}"
            case Deploy(flags):
                return f"run {self._format_deployment(flags)}"
            case Set(key, value):
                return f"set {self.name_setting(key)}" + (f" to {value}" if value else "")
            case Init(_, flags):
                return f"run {self.format_command('init', flags)}"
            case Adopt(stack):
                return self.advise(Set("adoptFrom", stack))
            case NewKey():
                return f"create a new key {KEY_PAGE}"
            case CreateSite():
                return (
                    "create the site in Pangolin's dashboard, or correct the name in"
                    f" {self.name_setting('defaultTunnel')} or in the Ingress"
                )
            case RenameSite():
                return "choose another name for the site"
            case UseSite():
                return "use the site as it is"
            case _:
                assert_never(remedy)

    def _format_deployment(self, flags: str) -> str:
        if flags == "--full" and self.checks_protection:
            flags = "" if self.is_scheduled else "--check-protection"
        return self.format_command("up", flags)


class PlainPulumi(Renderer):
    """Advises a user who runs `pulumi up` in a project of pic."""

    def format_approval(self, digest: str) -> str:
        """Return the command with the digest in its environment, since Pulumi has no such flag."""
        return f"PIC_ACKNOWLEDGE={digest} pulumi up {self.stack_flags}".rstrip()


class Schedule(Renderer):
    """Advises the user of a scheduled job, whose own `pic up` would share no lock."""

    is_scheduled = True
    place = "input acknowledge"

    def format_command(self, verb: str, arguments: str = "") -> str:
        """Name the job in place of `pic up`."""
        # A lock is in the state that this process has read, which need not be the job's.
        if verb != "up" or arguments == "--steal-locks":
            return super().format_command(verb, arguments)
        if arguments in ("", "--yes"):
            return "the scheduled job"
        return f"the scheduled job once with {arguments} added to its command"

    def format_stack_command(self, verb: str, arguments: str = "") -> str:
        """Return a command line that names the stack. The job knows its stack."""
        if verb == "up":
            return self.format_command(verb, arguments)
        return super().format_stack_command(verb, arguments)

    def format_approval(self, digest: str) -> str:
        """Name the manual start of the job."""
        return f"start the scheduled job by hand, with {digest} in the {self.place}"

    def advise_passing_check(self, digest: str, quote: Quote = str) -> str:  # noqa: ARG002 - overrides
        """Return nothing, since the job waits for no review."""
        return ""

    def advise(self, remedy: Remedy) -> str:
        """Approve through the job."""
        if isinstance(remedy, Approve):
            return self.format_approval(remedy.digest)
        return super().advise(remedy)


class GitLabSchedule(Schedule):
    """Advises for a job on GitLab, whose projects may forbid the variables of a single pipeline."""

    place = "project's CI/CD variable PIC_ACKNOWLEDGE"


def find_job_renderer(environment: Mapping[str, str]) -> type[Schedule] | None:
    """Return the kind of renderer for a process of a scheduled job; None for any other process."""
    if not environment.get(SCHEDULE_VARIABLE):
        return None
    return GitLabSchedule if environment.get("GITLAB_CI") else Schedule


# Not a context variable, because threads make messages too.
_renderer = Renderer()


def get_renderer() -> Renderer:
    """Return the renderer of this process."""
    return _renderer


def set_renderer(renderer: Renderer) -> None:
    """Format all further messages of this process with a renderer."""
    global _renderer  # noqa: PLW0603 - a process has one way to run
    _renderer = renderer


@contextmanager
def use_renderer(renderer: Renderer) -> Iterator[None]:
    """Choose a renderer, and return to the former one after the block."""
    former = get_renderer()
    set_renderer(renderer)
    try:
        yield
    finally:
        set_renderer(former)


def is_component() -> bool:
    """Say whether the advice is for a `pic.Exposure`, which lacks some of the usual remedies."""
    return _renderer.is_component


def render(text: Text) -> str:
    """Return a text from a table as a string, by calling it if it is a function."""
    return text if isinstance(text, str) else text()


def name_setting(key: str) -> str:
    """Return the name of a setting, such as `pic:maxRemovals`."""
    return _renderer.name_setting(key)


def name_api_key() -> str:
    """Return the place of Pangolin's API key, such as `PANGOLIN_API_KEY`."""
    return _renderer.name_api_key()


def name_pihole_password() -> str:
    """Return the place of Pi-hole's password, such as `PIHOLE_PASSWORD`."""
    return _renderer.name_pihole_password()


def advise_api(*, begins_sentence: bool = False) -> str:
    """Return how to leave the operator, such as `use the target pangolin-api`."""
    clause = _renderer.advise_api()
    return clause[0].upper() + clause[1:] if begins_sentence else clause


def format_command(verb: str, arguments: str = "") -> str:
    """Return a command line, such as `pic explain HOST`."""
    return _renderer.format_command(verb, arguments)


def format_stack_command(verb: str, arguments: str = "") -> str:
    """Return a command line that names the stack if the user must, such as `pic init --stack a`."""
    return _renderer.format_stack_command(verb, arguments)


def name_deployer() -> str:
    """Name the command or process that deploys the stack, such as `pic up`."""
    return _renderer.name_deployer()


def name_local_deployer() -> str:
    """Name the deployer that has the tools and the state of this process. A job has others."""
    return f"{_renderer.program} up" if _renderer.is_scheduled else name_deployer()


def describe_second_state(environment: Mapping[str, str]) -> str:
    """Return the warning for a deployment beside a job that has its own state; else empty."""
    if not _renderer.is_scheduled or environment.get(SCHEDULE_VARIABLE):
        return ""
    return (
        "a scheduled job deploys this stack. This run shares neither the job's state nor its"
        " lock. It may set each password again, which signs visitors out. Deploy through the"
        f" scheduled job instead, or share a state backend ({format_command('help')} run-as-a-team)"
    )


def advise_approval(digest: str) -> str:
    """Return the text that approves a digest, such as `pic up --acknowledge DIGEST`."""
    return _renderer.advise_approval(digest)


def advise(remedy: Remedy) -> str:
    """Return a remedy as a clause, such as `run pic up`."""
    return _renderer.advise(remedy)


def format_sentence(remedy: Remedy) -> str:
    """Return a remedy as a sentence without its full stop, such as `Run pic up`."""
    clause = advise(remedy)
    return clause[0].upper() + clause[1:]
