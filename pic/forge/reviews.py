"""Posts reports on pull requests, and finds the held changes that reviewers acknowledged."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime, timedelta

from pic.core import text_files
from pic.core.errors import ForgeError, SettingsError
from pic.forge import gitea, offer
from pic.forge.github import GitHub
from pic.forge.gitlab import GitLab
from pic.forge.http import RateLimitError
from pic.forge.interface import Comment, Forge, PullRequest, Report
from pic.model.notices import Held

# The manifests of a merge may reach the cluster long after its own pipeline.
VALID_FOR = timedelta(days=7)


def detect_forge(environment: Mapping[str, str]) -> Forge:
    """Return the forge that runs this job.

    Raises:
        SettingsError: This is not a job, or it lacks a variable.
    """
    if gitea.is_gitea_job(environment):
        return gitea.Gitea(environment)
    if environment.get("GITHUB_ACTIONS"):
        return GitHub(environment)
    if environment.get("GITLAB_CI"):
        return GitLab(environment)
    forges = "GitHub Actions or GitLab CI, or of Gitea or Forgejo"
    raise SettingsError([f"this command runs only in a job of {forges}. See docs/pipelines.md"])


def post_reports(forge: Forge, stack: str) -> Iterator[str]:
    """Give each pull request one comment with its report, and yield a line with the outcome.

    Raises:
        ForgeError: A pull request did not get its comment. The others did, short of a rate limit.
    """
    problems = []
    for pull in forge.fetch_reviewed_pull_requests():
        try:
            if outcome := _fetch_and_post_report(forge, stack, pull):
                yield f"#{pull.number}: {outcome}"
        except RateLimitError:
            # GitHub may ban a client that goes on.
            raise
        except ForgeError as error:
            problems.append(f"#{pull.number}: {error}")
    if problems:
        raise ForgeError("; ".join(problems))


def post_own_report(forge: Forge, stack: str, content: bytes) -> str:
    """Post the report that this job has written, or that it has none; return the outcome.

    Raises:
        SettingsError: This is not the job of a pull request, or the report is of another stack.
        DeniedError: The token may not write comments.
    """
    if not isinstance(forge, GitHub):
        problem = "on GitLab, a branch could read the token of a job that posts its own report"
        raise SettingsError([f"{problem}. Leave out --report, and post from a schedule"])
    pull = forge.fetch_own_pull_request()
    if pull is None:
        return "The report is not posted, because the pull request has a newer commit."
    outcome = _update_comment(
        forge, stack, pull, Report(content, failed_run=forge.build_own_run_url())
    )
    if content and not content.startswith(offer.format_marker(stack).encode()):
        problem = f"the file of --report is not a review of stack {stack}"
        raise SettingsError([f"{problem}. Write it with --stack {stack} --output markdown"])
    return f"#{pull.number}: {outcome}"


def _fetch_and_post_report(forge: Forge, stack: str, pull: PullRequest) -> str:
    try:
        report = forge.fetch_report(pull, stack)
    except RateLimitError:
        raise
    except ForgeError:
        # An artifact that is broken on purpose must not keep the report of another commit.
        _update_comment(forge, stack, pull, Report())
        raise
    return _update_comment(forge, stack, pull, report)


def _update_comment(forge: Forge, stack: str, pull: PullRequest, report: Report) -> str:
    earlier = _find_own_comment(forge.fetch_comments(pull.number), forge.fetch_bot_user(), stack)
    content = text_files.decode(report.content, "replace")
    is_current = earlier is not None and offer.is_about_commit(earlier.text, stack, pull.commit)
    if content.startswith(offer.format_marker(stack)):
        text = offer.format_comment(stack, pull.commit, content, forge.instead_of_label)
        remark = ""
    elif is_current and report.may_be_posted:
        return "unchanged: the review has posted its report itself"
    elif report.failed_run:
        text = offer.format_failure_comment(stack, pull.commit, report.failed_run)
        remark = ": the review failed"
    elif earlier and not is_current:
        text = offer.format_outdated_comment(stack, pull.commit)
        remark = ": its last commit has no report"
    else:
        return "not posted: the artifact is not a report of this stack" if content else ""
    if earlier and earlier.text == text:
        return f"unchanged{remark}"
    forge.write_comment(pull.number, text, earlier)
    return f"{'edited' if earlier else 'posted'}{remark}"


def _find_own_comment(comments: Iterable[Comment], bot: str, stack: str) -> Comment | None:
    ours = (comment for comment in comments if comment.written.user == bot)
    return next(
        (comment for comment in ours if comment.text.startswith(offer.format_marker(stack))), None
    )


def fetch_acknowledged_digests(
    forge: Forge, stack: str, held: Sequence[Held], now: datetime
) -> dict[str, str]:
    """Return the digests that merged pull requests acknowledge, each with who did it and where."""
    return {
        digest: f"user {user} in #{pull.number}"
        for pull in forge.fetch_merged_pull_requests(now - VALID_FOR)
        for digest, user in _fetch_pull_request_approvals(forge, stack, pull, held)
    }


def _fetch_pull_request_approvals(
    forge: Forge, stack: str, pull: PullRequest, held: Sequence[Held]
) -> Iterator[tuple[str, str]]:
    comments = list(forge.fetch_comments(pull.number))
    report = _find_own_comment(comments, forge.fetch_bot_user(), stack)
    if report is None:
        return
    shown = {
        change.digest
        for change in held
        if offer.shows_change(report.text, stack, pull.commit, change)
    }
    # Another user can edit a comment, and it keeps its author.
    unedited = [comment for comment in comments if comment.changed == comment.written.time]
    acts = [
        (comment.written, shown & offer.parse_acknowledged_digests(comment.text))
        for comment in unedited
    ]
    if shown and (label := forge.fetch_label_event(pull.number)):
        acts.append((label, shown))
    for act, digests in acts:
        # An act before the last change of the report was about another text.
        if digests and act.time > report.changed and forge.may_write(act.user):
            yield from ((digest, act.user) for digest in sorted(digests))
