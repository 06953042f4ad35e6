"""Says what a target cannot do of what claims ask for: protection is refused, the rest left out."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any

from pic.core.frozen import frozen
from pic.model.access import ALLOW, DENY, AccessRule
from pic.model.notices import Notice, Reason, Ref, Verdict
from pic.model.operators import Schema
from pic.model.pass_through import Option
from pic.model.plan import Plan, Resource
from pic.model.policy import is_evadable, reached
from pic.planning.desired import Desired
from pic.planning.hosts.claims import Claim, Contest
from pic.planning.hosts.rules import HostRules, ResolvedTunnel
from pic.planning.notice_log import NoticeLog
from pic.planning.problems import Problem
from pic.planning.sources.annotations import IngressOptions
from pic.planning.sources.keys import NAMES, PASSING, PREFIX

# What an Ingress asks for each of its paths, and so never disagrees on.
_PATHS = {
    "health": tuple(name for name in NAMES if name.startswith("health-check-")),
    "rewrite": ("rewrite-path", "rewrite-type"),
}
_NO_NEWT = Problem(
    Reason.TUNNEL_NOT_FOUND,
    "a private host needs sites of the kind newt, and Pangolin refuses other kinds. Name only"
    " newt sites",
)


def unsupported(claims: Sequence[Claim], schema: Schema) -> Iterator[tuple[Claim, str]]:
    """Yield the claims that ask for protection that a target cannot express, with why."""
    for claim in claims:
        if not schema.access and claim.options.access.protects:
            access = claim.options.access
            names = [name for part, name in PASSING.items() if getattr(access, part) is not None]
            yield (
                claim,
                f"the Pangolin operator does not support {', '.join(names)}, so the host would not"
                " be protected as you asked. Use the target pangolin-api, or remove the"
                " annotation",
            )


def with_rule_warnings(plan: Plan, desired: Desired, notices: NoticeLog) -> Plan:
    """Warn of rules that let visitors past, and return a plan whose holds promise no such login."""
    skipped = list(_skipped_logins(plan.resources, desired))
    notices.put(*_evadable(plan.resources, desired), *skipped)
    hosts, held = {it.host for it in skipped}, []
    for it in plan.held:
        if it.host in hosts and it.verdict is Verdict.WEAKENED:
            held.append(replace(it, meanwhile="stays as it is, and a rule skips its login"))
        else:
            held.append(it)
    return replace(plan, held=tuple(held))


def _evadable(resources: Sequence[Resource], desired: Desired) -> Iterator[Notice]:
    """Yield a warning for each host that relies on a rule which Pangolin does not always apply."""
    for it in resources:
        if (it.spec.access.rules or it.unmanaged.rules) and is_evadable(it.policy):
            add = "Add" if it.spec.access.rules else "If the rule is intended, add"
            message = (
                f"only deny path /* keeps strangers from {it.host}. Pangolin skips that rule for"
                f" a very long path. {add} the rules deny cidr 0.0.0.0/0 and deny cidr ::/0"
                " below it"
            )
            yield Notice(Reason.PATH_RULE_EVADABLE, _source(it, desired), message, it.host)


def _skipped_logins(resources: Sequence[Resource], desired: Desired) -> Iterator[Notice]:
    """Yield a warning for each host whose login a rule from the dashboard skips."""
    for it in resources:
        # A shared policy has a warning of its own.
        if not it.unmanaged.rules or it.unmanaged.shared:
            continue
        own = it.spec.policy
        rules = [rule for rule in reached(it.unmanaged.rules) if rule.action == ALLOW]
        if rules and own.has_login and own.enabled and not own.blocked:
            message = (
                f"a rule that pic did not set skips the login ({', '.join(map(str, rules))})."
                f" {advice_on_skipping(rules)}"
            )
            yield Notice(Reason.LOGIN_SKIPPED, _source(it, desired), message, it.host)


def advice_on_skipping(rules: Sequence[AccessRule]) -> str:
    """Return what to do about rules from the dashboard that skip a login."""
    advice = "Delete the rule in Pangolin's dashboard"
    if any(it.concerns_everyone for it in rules):
        return advice
    return f"{advice}, or add it to the annotation {PREFIX}rules"


def _source(resource: Resource, desired: Desired) -> Ref:
    sources = [*desired.behind_proxy.get(resource.host, ()), *(it.about for it in resource.owners)]
    return sources[0] if sources else Ref("Host", "", resource.host)


@frozen
class Can:
    """Leaves out what a target cannot do, where that is no protection, and reports it."""

    schema: Schema
    rules: HostRules
    notices: NoticeLog

    def say(self, contest: Contest) -> Contest:
        """Return a contest with what the target can do."""
        is_private = any(claim.options.access.private for claim in contest.claims)
        claims = tuple(self._said(claim, is_private=is_private) for claim in contest.claims)
        if is_private and self.schema.access:
            claims = tuple(
                it if self._checks(it) else replace(it, tunnel=_NO_NEWT) for it in claims
            )
        return replace(contest, claims=claims)

    def _said(self, claim: Claim, *, is_private: bool) -> Claim:
        cannot: list[Option | str] = [it for it in _PATHS if getattr(claim.options, it) is not None]
        if options := claim.options.access.pass_through:
            cannot = [*options, *cannot]
        who = "the Pangolin operator"
        if self.schema.access and is_private:
            # What a filter or a Gateway needs cannot be left out: `private.beyond` refuses it.
            who, cannot = "a private host", [it for it in cannot if _written(claim, it)]
        elif self.schema.access:
            who = "a site that is not of the kind newt"
            cannot = [] if self._checks(claim) else [it for it in cannot if it == "health"]
        if self.schema.access and (rule := _spares_private(claim.options.access.rules or ())):
            message = (
                f"{rule} does not refuse private addresses, such as that of a proxy in front of"
                " Pangolin. To refuse everyone else, end the rules with deny cidr 0.0.0.0/0 and"
                " deny cidr ::/0"
            )
            self.notices.add(claim.ingress, Problem(Reason.TARGET_CANNOT, message, claim.host))
        if not cannot:
            return claim
        names = ", ".join(name for part in cannot for name in _written(claim, part))
        message = f"{who} does not support {names}, so pic leaves that out for this host"
        self.notices.add(claim.ingress, Problem(Reason.TARGET_CANNOT, message, claim.host))
        return replace(claim, options=_without(claim.options, cannot))

    def _checks(self, claim: Claim) -> bool:
        tunnel = claim.tunnel
        return not isinstance(tunnel, ResolvedTunnel) or self.rules.checks_health(tunnel.ref)


def _spares_private(rules: Sequence[AccessRule]) -> AccessRule | None:
    """Return a rule that reads as if it refused all others, unless another one does that."""
    denied = [rule for rule in rules if rule.action == DENY]
    if any(rule.value in ("/*", "0.0.0.0/0") for rule in denied):
        return None
    return next((rule for rule in denied if rule.value == "ALL"), None)


def _written(claim: Claim, part: Option | str) -> list[str]:
    names = (part.annotation,) if isinstance(part, Option) else _PATHS[part]
    written = claim.ingress.annotations
    return [name for name in names if f"{PREFIX}{name}" in written]


def _without(options: IngressOptions, parts: Sequence[Option | str]) -> IngressOptions:
    left = options.access.pass_through.updated({it: None for it in parts if isinstance(it, Option)})
    of_paths: dict[str, Any] = {part: None for part in parts if isinstance(part, str)}
    return replace(options, access=replace(options.access, pass_through=left), **of_paths)
