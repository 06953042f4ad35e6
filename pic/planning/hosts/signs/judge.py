"""Decides what the signs of a host's sources do to each of its paths. No I/O.

A sign counts at a path if it concerns that path, a stranger would reach it, and `sso: "false"` does
not excuse it. Such a path waits: a new one is closed, and a live one gets no other backend. Each
live one goes to the guard and to the status, which know who gets in after all holds. The guard
closes it for a sure sign, and the status fails while it stays open.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import NamedTuple

from pic.core.text import clip_text
from pic.model import formats
from pic.model.access_control import rule_paths, stranger_paths
from pic.model.access_control.access import ALLOW
from pic.model.access_control.policy import AccessPolicy
from pic.model.marks import FlagMark
from pic.model.notices import Problem, Reason
from pic.model.register import GuardedPath, HostEntry, hash_source
from pic.model.resources import Resource
from pic.model.signs import Sign, SignedPath, Strength
from pic.model.troubles import Cause
from pic.planning.hosts.backends.routes import Routes, WrittenPath
from pic.planning.hosts.claims import Claim, ClaimedHost, MergedHost
from pic.planning.hosts.proxies.middlewares import Middlewares
from pic.planning.hosts.signs import excuses, texts
from pic.planning.hosts.signs.live_paths import LivePaths, find_live_paths
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import path_patterns, paths
from pic.planning.sources.foreign import lost_annotations
from pic.settings.parse import ForeignProtection


class _Counted(NamedTuple):
    """The signs of one source that count at a path. Without a path, pic knows none of them."""

    claim: Claim
    path: WrittenPath | None
    signs: Sequence[Sign]


@dataclass(frozen=True, kw_only=True)
class SignJudge:
    """Judges one host.

    Attributes:
        resource: Its resource if no sign counted.
        routing: The paths of all its claims.
        lacks_middlewares: Whether pic may not list Middlewares.
        leaves_protecting_proxy: Whether the guard holds its new backends, for the filters of the
            proxy that it has led to.
        plan_resource: Plans the host again with other claims, and returns its obstacles too.
        keep_resource: Returns the live form of the host; None if it is new.
    """

    merged: MergedHost
    resource: Resource
    entry: HostEntry | None
    routing: Routes
    middlewares: Middlewares
    lacks_middlewares: bool
    mode: ForeignProtection
    notices: NoticeLog
    leaves_protecting_proxy: bool
    plan_resource: Callable[[ClaimedHost], tuple[Resource | None, list[Problem]]]
    keep_resource: Callable[[], Resource | None]

    def judge_host(self) -> MergedHost:
        """Return the host as it may be exposed, and warn each source whose signs count."""
        counted: list[_Counted] = []
        hashes = set[str]()
        for claim in self.merged.claimed.claims:
            signs = self._look_up_signs(claim)
            excuse = excuses.excuse_signs(claim, self._select_excusable(claim, signs), self._stored)
            hashes.update(excuse.hashes)
            counted += self._count_signs(claim, [it for it in signs if it not in excuse.signs])
        signed = (*self._list_signed_paths(counted), *self._list_open_patterns())
        merged = replace(
            self.merged,
            signed_paths=signed,
            guarded_paths=tuple(self._list_guarded_paths(counted)),
            excused_signs=tuple(sorted(hashes)),
        )
        return self._restrain_paths(merged, counted)

    def _look_up_signs(self, claim: Claim) -> list[Sign]:
        """Return the signs of a claim that are not harmless, and remark on harmless Middlewares."""
        signs = [
            replace(sign, filters=tuple(self.middlewares.list_bypassed_filters(sign.middleware)))
            if sign.middleware
            else sign
            for sign in claim.options.signs
            if not sign.host or claim.rule_host in ("", sign.host)
        ]
        for sign in signs:
            if sign.strength is Strength.HARMLESS:
                message = f"{sign} has no effect with pic, and keeps nobody out"
                self.notices.add(claim.ingress, Problem(Reason.FOREIGN_ANNOTATION, message))
        return [sign for sign in signs if sign.strength is not Strength.HARMLESS]

    def _select_excusable(self, claim: Claim, signs: Sequence[Sign]) -> Sequence[Sign]:
        """Leave out a filter whose path an earlier release closed in spite of `sso: "false"`."""
        deployed = self.entry.annotations.values() if self.entry and not self.entry.gone else ()
        if self._stored or all(each.get("sso") != formats.SWITCH_OFF for each in deployed):
            return signs
        return [
            sign
            for sign in signs
            if not sign.is_of_rule or all(map(self._live.has_path, self._list_paths(claim, sign)))
        ]

    def _count_signs(self, claim: Claim, signs: Sequence[Sign]) -> Iterator[_Counted]:
        """Yield each path that some signs of a claim concern, and that a stranger would reach."""
        by_path: dict[int, tuple[WrittenPath | None, list[Sign]]] = {}
        for sign in signs:
            if not lost_annotations.is_replaced_by_rules(sign, self._policy.rules):
                for path in self._list_concerned_paths(claim, sign):
                    by_path.setdefault(id(path), (path, []))[1].append(sign)
        for path, of_path in by_path.values():
            if stranger_paths.can_reach(self._policy, *self._outline_requests(path)):
                yield _Counted(claim, path, of_path)

    def _list_concerned_paths(self, claim: Claim, sign: Sign) -> Iterator[WrittenPath | None]:
        """Yield the paths that a sign concerns. None stands for those that pic cannot close."""
        if claim.port or self.merged.is_behind_proxy or not claim.has_all_paths:
            yield None
            return
        yield from self._list_paths(claim, sign)
        unreadable = (path for path, owner in self.routing.unreadable if owner is claim)
        if any(sign.places is None or path.where in sign.places for path in unreadable):
            yield None

    def _list_paths(self, claim: Claim, sign: Sign) -> Iterator[WrittenPath]:
        """Yield the paths with a backend that a sign of a claim concerns."""
        for written in (*self.routing.written, *self.routing.unserved):
            is_own = written.claim is claim and (
                sign.places is None or written.path.where in sign.places
            )
            if written.path.backend and (is_own or sign.concerns_host):
                yield written

    def _outline_requests(self, written: WrittenPath | None) -> tuple[str, tuple[str, ...]]:
        """Return a rule's path for the requests of a path, and those of the paths that beat it."""
        if written is None or not self.routing.can_close or written.closing is None:
            return "/*", ()
        backend = next(iter(written.closing), written.closed)
        rank = backend.priority or 0
        longer = (outline for priority, outline in self._exact_outlines if priority > rank)
        return path_patterns.outline_requests(backend), tuple(longer)

    def _must_wait(self, counted: _Counted) -> bool:
        """Say whether a path is new to its signs, or would get another backend."""
        path = counted.path
        if not self._is_enforced(counted) or self.leaves_protecting_proxy:
            return False
        if path is None:
            # A proxy serves all paths of a host, so pic could not keep a new one closed.
            is_served = self.merged.is_behind_proxy and self.merged.claimed.live is not None
            return self._live.is_new and not is_served
        if self._live.is_new:
            return self._is_sure(counted) or not self._live.has_backends(path)
        if self._is_left_to_others(path):
            return self._is_sure(counted)
        return not self._live.has_backends(path)

    def _is_enforced(self, counted: _Counted) -> bool:
        # Whatever the setting says, a filter that Pangolin lacks keeps a new path closed.
        return self.mode is ForeignProtection.HOLD or any(it.is_of_rule for it in counted.signs)

    def _is_left_to_others(self, path: WrittenPath) -> bool:
        """Say whether a rule has a condition, and a shorter path gets its requests."""
        return path.path.is_conditional and path.key not in self._written_keys

    def _is_sure(self, counted: _Counted) -> bool:
        """Say whether the signs at a path close it even if it is live."""
        if self._has_own_exception(counted):
            return False
        was_blocked = self.entry is not None and FlagMark.SIGN_BLOCK in self.entry.marks
        return any(
            (sign.strength is Strength.SURE or (sign.is_unread and was_blocked))
            and not lost_annotations.is_declared_public(sign, counted.claim.options)
            for sign in counted.signs
        )

    def _has_own_exception(self, counted: _Counted) -> bool:
        """Say whether a path has a login, which its own source lets strangers skip in part.

        To close all of it for a webhook would lock out everyone who logs in.
        """
        own, outline = counted.claim.options.policy, self._outline_requests(counted.path)[0]
        allowing = [rule for rule in self._policy.rules if rule.action == ALLOW]
        is_own = own.has_login and set(allowing).issubset(own.rules)
        return is_own and not any(
            rule.match == "path" and rule_paths.includes(rule.value, outline) for rule in allowing
        )

    def _list_signed_paths(self, all_counted: Sequence[_Counted]) -> Iterator[SignedPath]:
        """Yield the paths at which signs count, and that a backend may go on answering."""
        if self.mode is not ForeignProtection.HOLD:
            return
        sure_keys = {it.path.key for it in all_counted if it.path and self._is_sure(it)}
        # Without the backends, pic can close no single path. It reads them, and plans again.
        if not (
            self._live.is_known or self.leaves_protecting_proxy or sure_keys >= self._served_keys
        ):
            return
        for counted in all_counted:
            claim, path, _ = counted
            cause = self._make_cause([each for each in all_counted if each.claim is claim], counted)
            signed = SignedPath(claim.ingress.about, cause, *self._outline_requests(path))
            if path is None:
                is_whole_host = len(self.merged.claimed.claims) == 1 and not claim.port
                is_whole_host &= all(sign.places is None for sign in counted.signs)
                can_block = is_whole_host and not self.merged.is_behind_proxy
                yield replace(signed, closing=() if can_block and self._is_sure(counted) else None)
            elif path.closing is None or self._is_left_to_others(path):
                if not (path.closing and self._must_wait(counted)) and self._is_answered(path):
                    yield signed
            elif (
                self._live.has_path(path) or not self._must_wait(counted) or not self._live.is_known
            ):
                yield replace(
                    signed,
                    key=path.key if self.routing.can_close else "",
                    shown=_show_path(path),
                    closing=path.closing if self._is_sure(counted) else None,
                )

    def _list_guarded_paths(self, all_counted: Sequence[_Counted]) -> Iterator[GuardedPath]:
        """Yield the paths that a sure sign closes, unless something else keeps strangers out."""
        for counted in all_counted:
            if (path := counted.path) and self._is_enforced(counted) and self._is_sure(counted):
                closing = tuple(dict.fromkeys((*(path.closing or ()), path.closed)))
                yield GuardedPath(closing, hash_source(path.claim.ingress.about))

    def _list_open_patterns(self) -> Iterator[SignedPath]:
        """Yield each pattern without a backend that pic cannot close, if another path answers."""
        for path, _ in self.routing.closed:
            if path.closing is None and not self._live.has_path(path) and self._is_answered(path):
                cause = texts.make_pattern_cause(path.claim, path.path.path)
                yield SignedPath(path.claim.ingress.about, cause)
        for unreadable, claim in self.routing.unreadable:
            if paths.has_pattern([unreadable]) and "/" in self._served_keys:
                cause = texts.make_pattern_cause(claim, unreadable.path)
                yield SignedPath(claim.ingress.about, cause)

    def _is_answered(self, path: WrittenPath) -> bool:
        """Say whether the backend of another path may get requests that a path is meant for."""
        outline, _ = self._outline_requests(path)
        return any(
            not rule_paths.are_apart(outline, path_patterns.outline_requests(other.closed))
            for other in self.routing.written
            if other.named and other is not path
        )

    def _restrain_paths(self, merged: MergedHost, counted: Sequence[_Counted]) -> MergedHost:
        """Return the host without what its signs keep back, and warn their sources."""
        waiting = list(filter(self._must_wait, counted))
        keys = {each.path.key for each in waiting if each.path}
        can_close = self.routing.can_close and all(each.path for each in waiting)
        stops_host = not can_close or any(it.path and it.path.closing is None for it in waiting)
        is_refused = (
            bool(waiting) and self._live.is_new and (stops_host or keys >= self._served_keys)
        )
        warnings = {}
        for claim in merged.claimed.claims:
            if own := [each for each in counted if each.claim is claim]:
                warnings[id(claim)] = self._make_warning(own, is_refused=is_refused)
                self.notices.add(claim.ingress, warnings[id(claim)])
        if not waiting:
            return merged
        guarded = frozendict({it.path.key: warnings[id(it.claim)] for it in waiting if it.path})
        claims = tuple(replace(claim, guarded=guarded) for claim in merged.claimed.claims)
        merged = replace(merged, claimed=replace(merged.claimed, claims=claims))
        if is_refused or not can_close:
            kept = self.keep_resource()
            for warning in dict.fromkeys(warnings[id(each.claim)] for each in waiting):
                merged = merged.with_obstacle(warning, kept)
            return merged
        resource, obstacles = self.plan_resource(merged.claimed)
        resource = resource and replace(resource, unmanaged=self.resource.unmanaged)
        return replace(merged, resource=resource, obstacles=obstacles)

    def _make_warning(self, counted: Sequence[_Counted], *, is_refused: bool) -> Problem:
        """Return the warning for the signs of one source."""
        claim = counted[0].claim
        cause = self._make_cause(counted, *counted)
        waiting = list(filter(self._must_wait, counted))
        if waiting and is_refused:
            return texts.make_refusal(claim, cause)
        if claim.port:
            return texts.make_warning(claim, cause, f"{claim.host} is open to everyone")
        if waiting and not self.routing.can_close:
            return texts.make_warning(claim, cause, "the host serves no new path or backend")
        by_effect: dict[str, list[_Counted]] = {}
        for each in counted:
            by_effect.setdefault(self._describe_effect(each), []).append(each)
        effects = (
            effect.format(texts.describe_paths(self._name_paths(of_effect)))
            for effect, of_effect in by_effect.items()
        )
        return texts.make_warning(claim, cause, ", and ".join(effects))

    def _describe_effect(self, counted: _Counted) -> str:
        path = counted.path
        if path and path.closing is not None and self._must_wait(counted):
            if not self._live.has_path(path) or self._live.is_new:
                return "pic closes {}"
            if not self._is_sure(counted):
                return "{} stays public, and keeps its backend"
        is_closable = path is not None and path.closing is not None
        is_closed = is_closable and self.mode is ForeignProtection.HOLD and self._is_sure(counted)
        request = self.merged.protection_request
        if is_closed:
            return "pic closes {} unless a login keeps strangers out"
        live = self.merged.claimed.live
        loses_login = live and live.policy.has_login and not self._policy.has_login
        if loses_login or (request and not request.is_met_by(self._policy)):
            return "{} would be public"
        return (
            "strangers reach a part of {}" if self._has_own_exception(counted) else "{} is public"
        )

    def _make_cause(self, of_claim: Sequence[_Counted], *counted: _Counted) -> Cause:
        """Return the cause for the signs at some paths. `of_claim` has all of their source."""
        signs = [sign for each in counted for sign in each.signs]
        shown = self._name_paths(of_claim)
        cause = texts.make_cause(of_claim[0].claim, signs, shown, has_login=self._policy.has_login)
        # Nobody can accept what pic may not list, because no run would see it become a login.
        if any(it.is_unread and (self.lacks_middlewares or not it.middleware) for it in signs):
            return replace(cause, facts=(), is_unread=True)
        return cause

    def _name_paths(self, counted: Sequence[_Counted]) -> set[str]:
        """Return some paths for a message; none if they stand for the whole host."""
        known = [each.path for each in counted if each.path]
        is_root = self._served_keys <= {"/"} and all(path.key == "/" for path in known)
        return set() if is_root else set(map(_show_path, known))

    @cached_property
    def _stored(self) -> Sequence[str]:
        return excuses.get_stored_hashes(self.entry)

    @cached_property
    def _live(self) -> LivePaths:
        live = self.merged.claimed.live
        return find_live_paths(self.resource, live, self.entry, can_close=self.routing.can_close)

    @cached_property
    def _policy(self) -> AccessPolicy:
        """The access that the annotations give the host."""
        policy = self.resource.spec.policy
        # A closed path must not count as live once the block is lifted.
        is_blocked = policy.blocked and self._live.is_new
        # If one source requires a login, the whole host has one or is blocked.
        return replace(policy, blocked=is_blocked, unseen_login=self.resource.requires_login)

    @cached_property
    def _written_keys(self) -> set[str]:
        return {written.key for written in self.routing.written}

    @cached_property
    def _served_keys(self) -> set[str]:
        return {path.key for path in self.routing.written if path.named and not path.obstacle}

    @cached_property
    def _exact_outlines(self) -> list[tuple[int, str]]:
        return [
            (path.closed.priority or 0, path_patterns.outline_requests(path.closed))
            for path in self.routing.written
            if path_patterns.is_outlined_exactly(path.closed) and not path.is_pattern
        ]


def _show_path(written: WrittenPath) -> str:
    return clip_text(written.path.path or "/", paths.MOST_SHOWN)
