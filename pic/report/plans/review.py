"""Collects the changes, refusals and notices that a reviewer must know, the most important first.

A review is a value. `text`, `markdown` and `page` print it as blocks.
The docstring of `as_json` describes the JSON report, which is a public format.
"""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import KW_ONLY, dataclass, field, replace

from pic.core import wording
from pic.model import serialise
from pic.model.access_control.policy import AccessLevel
from pic.model.files import RENDER_COMMAND, FilesRead, Unrendered, Urgency
from pic.model.host_kinds import OF_OPERATOR, HostKind
from pic.model.host_status import PlanState, label_hosts
from pic.model.notices import Level, Notice, Reason, Ref, SourceAccount
from pic.model.plan import OutsideExposure, Plan
from pic.model.read_failures import are_hosts_unread, serialise_read_failures
from pic.model.resources import LiveRecord, LiveResource, Record
from pic.model.serialise import Json, dump_held, dump_key
from pic.model.troubles import Trouble
from pic.planning.changes import Changes, Update
from pic.planning.classification import Action, HostChange, classify_changes
from pic.planning.explain.explanation import Explainer
from pic.planning.guard.refusals import Refusal
from pic.planning.record_changes import RecordChanges
from pic.report import troubles as words
from pic.report.layout import groups
from pic.report.layout.blocks import Block
from pic.report.plans import possible_holds
from pic.settings.parse import Settings

VERSION = 1

_PARTIAL = frozenset({Reason.NOT_RENDERED, Reason.FILE_SKIPPED, Reason.FILES_EXCLUDED})


@dataclass(frozen=True, slots=True)
class Review:
    """The changes, refusals and notices that a report shows.

    Attributes:
        project: Names the report, together with `stack`, so that a later report can replace it.
        hosts: The classified change of each host.
        remarks: By host, the message about a protection of another controller that has no effect.
        notices: The notices to show, warnings first.
        hidden_notices: How many notices are not shown because they exist without the branch too;
            None without a branch, because then all are shown.
        refusals: Why the guard refuses the changes; empty if it allows them.
        stale_acknowledgement: An acknowledgement that was given for other changes.
        held_records: DNS records that stay unchanged because their Ingress cannot be understood.
        outside: PangolinResources that the branch itself adds, changes or removes, sorted by host.
        sources: The outcome of each Ingress.
        labels: The state of each host that is held, kept or refused.
        all_sources: Whether to show them all, and not only their counts.
        explainer: Explains every host, for the page; None if it is not known.
        partial: Whether files were left out, or not rendered, so that they may change more.
        unrendered: What the branch changes, or may change, and what is not reviewed.
        kind: What the stack makes of a host.
        offline: Whether two sets of files were compared. A digest depends on the cluster, so such
            a review has none, and offers no approval.
        caveat: What the review cannot know, in one line.
        changes_settings: Whether the branch changes settings whose effect it cannot show.
        perhaps_removed: The hosts that the base refuses, and that the branch no longer asks for.
            Files do not show whether the stack still has them from an earlier commit.
        perhaps_live: The hosts that the base refuses, and that the branch adds or would block.
        newly_refused: The hosts that pic refuses with the branch, and not on the base. Only an
            offline review has them.
        render_failure: How the renderer has failed; empty if it has not. Each report begins with
            it, since a host may then only seem to be added or removed.
        hold_doubt: The unknown fact on which the holds depend, such as the stack's settings. A
            report promises a hold only if this is empty.
        assumed_logins: The changed hosts of an offline review that have a login on the base only
            from `pic:defaultLogin`, and so may be public.
        findings: Why the check of protections would fail after a deployment, unless it would
            without the branch too.
        outages: Those of hosts that the branch blocks without asking for a block.
    """

    project: str
    stack: str
    _: KW_ONLY
    changes: Changes
    hosts: Sequence[HostChange] = ()
    remarks: Mapping[str, str] = frozendict()
    notices: tuple[Notice, ...] = ()
    hidden_notices: int | None = None
    refusals: tuple[Refusal, ...] = ()
    stale_acknowledgement: str = ""
    held_records: tuple[Record, ...] = ()
    outside: tuple[OutsideExposure, ...] = ()
    sources: tuple[SourceAccount, ...] = ()
    labels: Mapping[str, str] = frozendict()
    all_sources: bool = False
    explainer: Explainer | None = field(default=None, repr=False, compare=False)
    partial: bool = False
    unrendered: tuple[Unrendered, ...] = ()
    kind: HostKind = OF_OPERATOR
    offline: bool = False
    caveat: str = ""
    changes_settings: bool = False
    perhaps_removed: tuple[str, ...] = ()
    perhaps_live: tuple[str, ...] = ()
    render_failure: str = ""
    newly_refused: tuple[str, ...] = ()
    hold_doubt: str = ""
    assumed_logins: tuple[str, ...] = ()
    findings: Sequence[Trouble] = ()
    outages: Sequence[Trouble] = ()

    @property
    def further_notices(self) -> tuple[Notice, ...]:
        """The notices without the one about `render_failure`, and those that a finding cites."""
        notices = words.omit_cited(self.notices, self.findings)
        return tuple(
            it for it in notices if not (self.render_failure and it.about == RENDER_COMMAND)
        )

    @property
    def failures(self) -> list[Trouble]:
        """The findings that are not accepted."""
        return [finding for finding in self.findings if finding.fails_run]

    @property
    def openings(self) -> list[HostChange]:
        """The new ports, and then the hosts that no longer need a login, each sorted by name."""
        opened = (change for change in self.hosts if change.opens)
        return sorted(opened, key=lambda change: (not change.subject.port, change.host))

    @property
    def losses(self) -> list[HostChange]:
        """The hosts that lose protection, sorted by name."""
        return sorted(
            (change for change in self.hosts if change.lost), key=lambda change: change.host
        )

    @property
    def lost_logins(self) -> list[Notice]:
        """The warnings about hosts that lose their proxy's login, which no deployment does."""
        return [notice for notice in self.notices if notice.reason is Reason.PROXY_LOGIN_LOST]

    def describe_assumed_login(self, host: str) -> str:
        """Return why a changed host may be public in spite of its login; empty for other hosts."""
        if host not in self.assumed_logins:
            return ""
        return (
            f"It may be public today, because only {wording.name_setting('defaultLogin')} gives it"
            " a login, and a host that was public before that setting stays public."
        )

    def with_assumed_logins(self, held_blocks: Iterable[Block]) -> list[Block]:
        """Say of each held host that it may be public, unless its block among the changes does."""
        changed = {change.host for change in self.hosts if change.action is not Action.REMOVE}
        listed = []
        for block in held_blocks:
            sentence = "" if block.name in changed else self.describe_assumed_login(block.name)
            listed.append(replace(block, details=(*block.details, sentence)) if sentence else block)
        return listed

    def select_unshown_remarks(self, shown: Iterable[Notice]) -> dict[str, str]:
        """Return the remarks on hosts that open or may be open, unless a shown warning has them."""
        hosts = {opening.host for opening in self.openings} - _collect_protection_remarks(
            shown
        ).keys()
        remarks = {host: self.remarks.get(host, "") for host in hosts}
        remarks |= {finding.host: "" for finding in self.findings if finding.host in remarks}
        if self.hold_doubt:
            withheld = (held.host for held in self.changes.held if held.is_withheld)
            remarks |= dict.fromkeys(withheld, f"the host is blocked only {possible_holds.IF_HELD}")
        for host in self.assumed_logins:
            remarks[host] = f"{self.describe_assumed_login(host)} {remarks.get(host, '')}".strip()
        return remarks

    @property
    def is_still_served(self) -> bool:
        """Whether Pangolin may keep serving a host that is removed."""
        # Also with `pic:unpublish`, since only the operator says that its block has arrived.
        return not self.kind.unpublishes and bool(self.changes.collected or self.changes.removed)

    @property
    def has_changes(self) -> bool:
        """Whether a deployment, or the branch itself, would or may change the exposed hosts."""
        # On a cluster, a held change may be older than the branch. Between two commits it is not.
        if self.offline and (self.changes.held or self.changes_settings):
            return True
        past_pic = self.outside or self.lost_logins
        return bool(self.changes or past_pic or self.unrendered or self.perhaps_removed)

    @property
    def has_records(self) -> bool:
        """Whether the stack has DNS records; without Pi-hole a report does not mention them."""
        return self.changes.records != RecordChanges()

    def format_approval(self, digest: str) -> str:
        """Return the command that approves a digest. It names the stack, since others read it."""
        return wording.get_renderer().with_stack(self.stack).format_approval(digest)

    @property
    def offers_held_digests(self) -> bool:
        """Whether a deployment would accept the digests of the held changes."""
        return not (self.offline or self.hold_doubt)

    @property
    def held_command(self) -> str:
        """The command that approves all held changes."""
        return self.format_approval(self.changes.acknowledge_all)

    @property
    def acknowledgeable(self) -> bool:
        """Whether an acknowledgement lets the changes through."""
        return all(refusal.acknowledgeable for refusal in self.refusals)

    @property
    def is_wrong_cluster(self) -> bool:
        """Whether pic has read another cluster than that of the stack."""
        return any(refusal.is_wrong_cluster for refusal in self.refusals)

    @property
    def command(self) -> str:
        """The command that lets exactly these changes through."""
        return self.format_approval(self.changes.digest)

    @property
    def variable(self) -> str:
        """The environment variable that lets a check of exactly these changes pass."""
        return f"PIC_ACKNOWLEDGE={self.changes.digest}"


@dataclass(frozen=True, slots=True)
class StackRef:
    """Names a stack of a project."""

    project: str
    stack: str


def build(
    ref: StackRef,
    plan: Plan,
    changes: Changes,
    *,
    refusals: Sequence[Refusal] = (),
    acknowledgement: str = "",
) -> Review:
    """Return the review of changes, with all notices of the plan.

    Args:
        ref: The stack whose changes are reviewed.
        plan: What should exist.
        changes: The difference between what is live and that plan.
        refusals: Why the guard refuses the changes.
        acknowledgement: The value of `pic:acknowledge`.
    """
    return Review(
        ref.project,
        ref.stack,
        changes=changes,
        hosts=classify_changes(changes),
        remarks=_collect_protection_remarks(plan.notices),
        notices=tuple(
            sorted(groups.omit_hold_notices(changes.held, plan.notices), key=_rank_warnings_first)
        ),
        refusals=tuple(refusals),
        stale_acknowledgement=_find_stale_acknowledgement(acknowledgement, changes, refusals),
        held_records=tuple(
            record for record in plan.records if plan.get_state(record) is PlanState.KEPT
        ),
        sources=plan.sources,
        labels=label_hosts(plan.statuses),
        partial=any(notice.reason in _PARTIAL for notice in plan.notices),
    )


def with_host_kind(review: Review, settings: Settings) -> Review:
    """Return a review that knows how the stack reaches Pangolin."""
    return replace(review, kind=settings.capabilities.host_kind)


def with_unreviewed_changes(review: Review, files: FilesRead) -> Review:
    """Return a branch's review with its unreviewed changes. Notices about routing come first."""
    unreviewed = files.unreviewed
    first = {change.about for change in unreviewed if change.urgency is Urgency.ROUTING}
    notices = tuple(sorted(review.notices, key=lambda notice: notice.about not in first))
    # With a base, every change is accounted for, so what was left out does not matter.
    partial = bool(unreviewed) if files.has_base else review.partial
    failure = ""
    # A Kustomization that is suspended on both sides is no news.
    if files.has_failed or files.fails_anew:
        failure = f"{RENDER_COMMAND.name}: {files.render_failure}"
        partial = True
    return replace(
        review, notices=notices, unrendered=unreviewed, partial=partial, render_failure=failure
    )


def hide_notices(review: Review, base_notices: Collection[Notice]) -> Review:
    """Return the review without the notices that exist without the branch too."""
    # Only its notice says what a host keeps that is taken over.
    taken = {update.resource.host for update in review.changes.updated if update.live.offered}
    notices = tuple(
        notice for notice in review.notices if notice not in base_notices or notice.host in taken
    )
    hidden = len(review.notices) - len(notices)
    return replace(review, notices=notices, hidden_notices=hidden)


def _rank_warnings_first(notice: Notice) -> tuple[bool, tuple[Ref, str, str, str]]:
    return notice.level is not Level.WARNING, notice.order


def _find_stale_acknowledgement(
    acknowledgement: str, changes: Changes, refusals: Sequence[Refusal]
) -> str:
    """Return the acknowledgement if it is for other changes and a new one would help."""
    # No digest lets a refusal such as a wrong cluster through, so a new one would not help there.
    helps = bool(refusals) and all(refusal.acknowledgeable for refusal in refusals)
    return acknowledgement if helps and acknowledgement != changes.digest else ""


def _collect_protection_remarks(notices: Iterable[Notice]) -> dict[str, str]:
    """Return the message of each notice about another controller's protection, by host."""
    return {
        notice.host or "": notice.message
        for notice in notices
        if notice.reason is Reason.FOREIGN_PROTECTION
    }


def as_json(review: Review) -> Json:
    """Return the review as JSON; `version` changes when readers have to change.

    This is the public format of `pic diff --output json` and `pic preview --output json`. The keys
    that do not explain themselves:

    - `renderFailure`: How `--render-command` has failed, if it has.
    - `offline`, `caveat`: Present with --offline, where each digest is empty.
    - `unread`: The targets that pic could not read, if any. A count that depends on one is null.
    - `counts.register`: How many ConfigMaps of the register pic would write.
    - `counts.lostLogins`: How many hosts lose their proxy's login, if any. `notices` names them.
    - `held`: One entry for each held change.
        - `host`: The host, or a DNS record such as `app.example.com/A`.
        - `namespace`: The namespace that owns the host.
        - `verdict`, `reason`: Why the change is held.
        - `stays`: What stays in force.
        - `insteadOf`: What would replace it; null for a removal.
        - `digest`: Approves exactly this change.
        - `togetherWith`: The digests that have to be approved with it; absent if there are none.
    - `heldCommand`: The command that approves all held changes.
    - `public`: The new ports, and the hosts that become public or `rules-only`.
    - `outside`: The PangolinResources that the files themselves add, change or remove.
        - `change`: `added`, `changed` or `removed`.
        - `access`, `accessBefore`: `public`, `login`, `blocked` or `off`; null if unknown.
        - `login`, `block`: True or false; null if unknown.
        - `remark`: What pic has noticed about the object.
    - `unrendered`: The changes that are not reviewed, if any.
        - `change`: `added`, `changed` or `removed`; `unknown` without --base.
        - `kind`, `namespace`, `name`: The object, or a file if the kind is `File`.
        - `inputs`: The keys that the branch changes in a release or a values file.
    - `assumedLogins`: The changed hosts of an offline review that may be public in spite of
      `pic:defaultLogin`, if any.
    - `findings`: Why a deployment would fail its check of protections, if it would. Each has a
      `host`, the `finding` in a few words, its `details`, its `source`, what `visitors` meet, and
      a `digest` if one accepts it.
    - `blockedByMistake`: The hosts that the branch blocks without asking for a block, if any.
    - `perhapsRemoved`: The refused hosts that the branch of an offline review drops, if any.
    - `perhapsLive`: The refused hosts that it adds or blocks, and that may exist already.
    - `updated`: The changed hosts, including those that pic takes over. Such an entry has the id
      of the resource in `takenOver`. `loses` names the dashboard's settings that an update deletes.
    """
    changes = review.changes
    gone = [{"host": entry.host, **dump_key(entry.key)} for entry in changes.collected]
    findings = list(map(words.as_json, review.failures))
    unrendered = list(map(_serialise_unrendered, review.unrendered))
    return {
        **({"renderFailure": review.render_failure} if review.render_failure else {}),
        "version": VERSION,
        "project": review.project,
        "stack": review.stack,
        "cluster": changes.cluster_id,
        "digest": "" if review.offline else changes.digest,
        **({"offline": True, "caveat": review.caveat} if review.offline else {}),
        **serialise_read_failures(changes.unread),
        "counts": _serialise_counts(review),
        "refusal": _serialise_refusal(review),
        "held": [dump_held(held) for held in changes.held],
        "heldCommand": _format_script_approval(review, changes.acknowledge_all)
        if changes.acknowledge_all
        else None,
        "public": [
            {
                "host": opening.host,
                "before": opening.before or "new",
                **({} if opening.after is AccessLevel.PUBLIC else {"after": opening.after}),
                "remark": review.remarks.get(opening.host),
            }
            for opening in review.openings
        ],
        "weakened": [
            {
                "host": loss.host,
                "loses": list(loss.lost),
                "after": loss.after,
                **({"why": loss.why} if loss.why else {}),
            }
            for loss in review.losses
        ],
        "outside": list(map(_serialise_outside, review.outside)),
        **({"unrendered": unrendered} if unrendered else {}),
        "removed": [_serialise_removal(live, changes) for live in changes.removed],
        **({"perhapsRemoved": list(review.perhaps_removed)} if review.perhaps_removed else {}),
        **({"perhapsLive": list(review.perhaps_live)} if review.perhaps_live else {}),
        **({"assumedLogins": list(review.assumed_logins)} if review.assumed_logins else {}),
        **({"findings": findings} if findings else {}),
        **({"blockedByMistake": [it.host for it in review.outages]} if review.outages else {}),
        **({"gone": gone} if gone else {}),
        "moved": [
            {
                "host": move.resource.host,
                "from": dump_key(move.live.key),
                "to": dump_key(move.resource.key),
            }
            for move in changes.moved
        ],
        "created": [serialise.dump_resource(resource) for resource in changes.created],
        "updated": [_serialise_update(update) for update in changes.updated],
        **({"records": _serialise_records(review)} if review.has_records else {}),
        "noticeReasons": groups.as_json(review.notices),
        "notices": [serialise.dump_notice(notice) for notice in review.notices],
    }


def _format_script_approval(review: Review, digest: str) -> str:
    """Return the command that approves a digest, even for a schedule, since scripts read it."""
    renderer = wording.get_renderer().with_stack(review.stack)
    if renderer.is_scheduled:
        return wording.Renderer.format_command(renderer, "up", f"--acknowledge {digest}")
    return renderer.format_approval(digest)


def _serialise_outside(exposure: OutsideExposure) -> Json:
    """Return a PangolinResource outside pic; a value that cannot be read is null."""
    resource = exposure.resource
    before = exposure.before
    return {
        "change": exposure.change,
        "host": exposure.host or None,
        "namespace": exposure.namespace,
        "name": exposure.name,
        "access": resource.policy.widest_level if resource else None,
        "login": resource.policy.has_login if resource else None,
        "block": bool(resource.spec.http.block_access) if resource else None,
        "accessBefore": before.policy.widest_level if before else None,
        "remark": exposure.remark or None,
    }


def _serialise_unrendered(unrendered: Unrendered) -> Json:
    place = dump_key((unrendered.about.namespace, unrendered.about.name))
    return {
        "change": unrendered.change,
        "kind": unrendered.about.kind,
        **place,
        "inputs": list(unrendered.through),
    }


def _serialise_records(review: Review) -> Json:
    """Return the DNS records; `compared` is false if Pi-hole was not read."""
    changes = review.changes.records
    return {
        "live": changes.live_count if changes.compared else None,
        "planned": changes.planned_count,
        "compared": changes.compared,
        "removed": [
            _serialise_removed_record(record, review.changes) for record in changes.removed
        ],
        "updated": [
            {"host": update.record.host, "old": update.live.ip, "new": update.record.ip}
            for update in changes.updated
        ],
        "created": [
            {**_serialise_record(record), "owners": serialise.dump_owners(record.owners)}
            for record in changes.created
        ],
        "held": [_serialise_record(record) for record in review.held_records],
    }


def _serialise_counts(review: Review) -> Mapping[str, int | None]:
    changes = review.changes
    levels = Counter(notice.level for notice in review.notices)
    counts: dict[str, int | None] = {
        "live": changes.live_count,
        "planned": changes.planned_count,
        "public": len(review.openings),
        "weakened": len(review.losses),
        "outside": len(review.outside),
        **({"unrendered": len(review.unrendered)} if review.unrendered else {}),
        **({"lostLogins": len(review.lost_logins)} if review.lost_logins else {}),
        "removed": len(changes.removed),
        "moved": len(changes.moved),
        "created": len(changes.created),
        "updated": len(changes.updated),
        "held": len(changes.held),
        "register": len(changes.register),
        "warnings": levels[Level.WARNING],
        "remarks": levels[Level.NORMAL],
        "knownNotices": review.hidden_notices,
    }
    return counts | _find_unknown_counts(changes)


def _serialise_refusal(review: Review) -> Json | None:
    if not review.refusals:
        return None
    return {
        "reasons": [refusal.message for refusal in review.refusals],
        "staleAcknowledgement": review.stale_acknowledgement or None,
        "command": _format_script_approval(review, review.changes.digest)
        if review.acknowledgeable
        else None,
        "variable": review.variable if review.acknowledgeable else None,
    }


def _serialise_removal(live: LiveResource, changes: Changes) -> Json:
    why = changes.removal_reasons.get(live.key)
    losses = changes.deletion_losses.get(live.host)
    return {
        "host": live.host or None,
        **dump_key(live.key),
        **({"why": why} if why else {}),
        **({"loses": list(losses)} if losses else {}),
    }


def _serialise_removed_record(record: LiveRecord, changes: Changes) -> Json:
    why = changes.removal_reasons.get(record.key)
    return {**_serialise_record(record), **({"why": why} if why else {})}


def _serialise_record(record: Record | LiveRecord) -> Json:
    return {"host": record.host, "ip": record.ip}


def _serialise_update(update: Update) -> Json:
    return {
        "host": update.resource.host,
        **dump_key(update.resource.key),
        **({"sourceMoves": update.source_move} if update.source_move else {}),
        **({"takenOver": update.live.pangolin_id} if update.live.offered else {}),
        **({"loses": list(update.resource.losses)} if update.resource.losses else {}),
        "fields": [
            {"path": field.path, "old": field.old, "new": field.new} for field in update.fields
        ],
    }


def _find_unknown_counts(changes: Changes) -> dict[str, int | None]:
    """Return null for each count that would make an unread target look empty."""
    is_blank = bool(changes.unread) and not (changes.live_count or changes.planned_count)
    counts = ("live", "planned", "public", "weakened", "removed", "moved", "created", "updated")
    unknown = [*counts] if is_blank or are_hosts_unread(changes.unread) else []
    if not changes.held and not all(read_failure.partly for read_failure in changes.unread):
        unknown.append("held")
    return dict.fromkeys(unknown)
