"""Finds the widenings in a change of a policy, and builds the policy without them.

pic holds a widening until a user approves its digest. The stamp of a credential is empty if someone
other than pic has set that credential.

No other code decides whether a change opens a host. No I/O.
"""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from enum import Enum
from typing import assert_never

from pic.model import formats
from pic.model.access_control import rule_lists, rule_proof
from pic.model.access_control.common_rules import intersect_rules
from pic.model.access_control.policy import (
    LOGINS,
    SECRETS,
    AccessPolicy,
    Part,
)
from pic.model.access_control.rule_lists import RuleAdded, RuleEdit, RuleMoved, RuleRemoved

_LISTS = (Part.ROLES, Part.USERS, Part.EMAILS)
_LOGIN_UNREAD = "that is so only if the host had a login from the dashboard, which pic has not read"


class Lifted(Enum):
    """A protection that ends as a whole. Each value is its token."""

    LOGIN = formats.LOGIN
    BLOCK = formats.BLOCK
    PRIVATE = formats.NO_LONGER_PRIVATE
    DISABLED = formats.ENABLED_AGAIN
    CERTIFICATE = formats.CERTIFICATE_DROPPED
    UNREAD_RULES = formats.UNREAD_RULES_REMOVED


@dataclass(frozen=True, slots=True)
class WayInAdded:
    """There is a new way past the login. `member` names it if it is a role, user or address."""

    member: str | None = None


@dataclass(frozen=True, slots=True)
class CredentialReplaced:
    """A credential from a Secret replaces one that someone else has set."""


@dataclass(frozen=True, slots=True)
class PolicyDetached:
    """The login and the rules no longer come from a shared policy."""

    policy_id: int


@dataclass(frozen=True, slots=True)
class Widening:
    """One reason why a visitor might get in who could not before.

    Attributes:
        part: The part that changes. The end of the last login method counts as a change of `sso`.
        edit: How that part changes.
        remark: A further explanation for the reader; no digest has it.
    """

    part: Part
    edit: Lifted | WayInAdded | CredentialReplaced | PolicyDetached | RuleEdit
    remark: str = ""

    @property
    def ends_login(self) -> bool:
        """Whether the host loses its last login method."""
        return self.edit is Lifted.LOGIN

    @property
    def ends_login_or_block(self) -> bool:
        """Whether the host loses its last login method or its block."""
        return self.edit in (Lifted.LOGIN, Lifted.BLOCK)

    @property
    def token(self) -> str:
        """The name of the widening in a digest, such as `role Devs added`."""
        match self.edit:
            case Lifted():
                token = self.edit.value
            case WayInAdded(member):
                token = formats.format_addition(formats.format_way_in(self.part, member))
            case CredentialReplaced():
                token = formats.format_replaced_credential(self.part)
            case PolicyDetached(policy_id):
                token = formats.format_detached_policy(policy_id)
            case RuleAdded(rule):
                token = formats.format_addition(rule)
            case RuleRemoved(rule):
                token = formats.format_rule_removal(rule)
            case RuleMoved(rule, overtaken):
                token = formats.format_rule_swap(rule, overtaken)
            case _:
                assert_never(self.edit)
        return token

    def __str__(self) -> str:
        return f"{self.token} ({self.remark})" if self.remark else self.token


def find_widenings(before: AccessPolicy, after: AccessPolicy) -> list[Widening]:
    """Return the reasons why a visitor might get in who could not before.

    If there is none, there is no such visitor. It may report too much: a change behind a block
    counts too, since the block can be lifted later. Another value of a password that pic has set
    is a rotation, and no widening.
    """
    if before == after:
        return []
    return [
        *_find_lifted_barriers(before, after),
        *_find_added_logins(before, after),
        *_find_opened_rules(before, after),
    ]


def find_widenings_to_approve(before: AccessPolicy, wanted: AccessPolicy) -> list[Widening]:
    """Return the widenings of a change that need an approval of their own.

    `sso` by itself admits only Pangolin's administrators. Where it comes with roles or users, and
    replaces no password, the approval of those covers it.
    """
    is_covered = bool(wanted.roles or wanted.users) and (wanted.private or not before.credentials)
    return [
        widening
        for widening in find_widenings(before, wanted)
        if not (is_covered and widening.part is Part.SSO and widening.edit == WayInAdded())
    ]


def _find_lifted_barriers(before: AccessPolicy, after: AccessPolicy) -> Iterator[Widening]:
    """Yield each protection of the whole host that ends, such as its block or its last login."""
    if before.has_login and not after.has_login:
        yield Widening(Part.SSO, Lifted.LOGIN)
    if before.blocked and not after.blocked:
        yield Widening(Part.BLOCKED, Lifted.BLOCK)
    if before.private and not after.private:
        yield Widening(Part.PRIVATE, Lifted.PRIVATE)
    if after.enabled and not before.enabled:
        yield Widening(Part.ENABLED, Lifted.DISABLED)
    if before.certificate and not after.certificate:
        yield Widening(Part.CERTIFICATE, Lifted.CERTIFICATE)
    if before.shared and before.shared != after.shared:
        yield Widening(Part.SHARED, PolicyDetached(before.shared))


def _find_added_logins(before: AccessPolicy, after: AccessPolicy) -> Iterator[Widening]:
    """Yield each new way to pass an existing login. Any one method lets a visitor in."""
    if not before.has_login:
        return  # Whoever passes the new login also got in without one.
    for credential, stamp in after.credentials.items():
        if credential not in before.credentials:
            yield Widening(credential, WayInAdded())
        elif stamp and not before.credentials[credential]:
            yield Widening(credential, CredentialReplaced(), remark="pic did not set the old one")
    if after.sso and not before.sso:
        why_unread = after.get_unread_reason(Part.ROLES) or after.get_unread_reason(Part.USERS)
        yield Widening(Part.SSO, WayInAdded(), remark=why_unread)
    yield from _find_added_members(before, after)


def _find_added_members(before: AccessPolicy, after: AccessPolicy) -> Iterator[Widening]:
    """Yield each new role, user and whitelisted address, and any growth of links or clients."""
    for part in _LISTS:
        admitted_before = _list_admitted(before, part)
        for value in _list_admitted(after, part):
            if not is_admitted(value, admitted_before):
                yield Widening(part, WayInAdded(value))
    for part in (Part.LINKS, Part.CLIENTS):
        if getattr(after, part) > getattr(before, part):
            yield Widening(part, WayInAdded())


def _list_admitted(policy: AccessPolicy, part: Part) -> list[str]:
    """Return the roles, users or addresses by which visitors pass the login.

    Roles and users count only while `sso` is on. The whitelist is a login method of its own.
    """
    is_in_force = policy.sso or part is Part.EMAILS
    return sorted(getattr(policy, part) or ()) if is_in_force else []


def is_admitted(value: str, admitted: Collection[str]) -> bool:
    """Say whether a role, user or address is admitted; `*@example.com` admits a whole domain."""
    if value in admitted:
        return True
    _, at_sign, domain = value.rpartition("@")
    return bool(at_sign) and f"*@{domain}" in admitted


def _find_opened_rules(before: AccessPolicy, after: AccessPolicy) -> Iterator[Widening]:
    """Yield each change of the rules that may let a visitor get further.

    To replace rules that pic could not read is a widening, since they may have refused anyone.
    """
    why_unread = before.get_unread_reason(Part.RULES)
    if why_unread and not after.get_unread_reason(Part.RULES):
        yield Widening(Part.RULES, Lifted.UNREAD_RULES, remark=why_unread)
        return
    old, new = rule_lists.drop_corrected_rules(before.rules, after.rules), after.rules
    edits = list(rule_lists.find_openings(old, new, has_login=before.has_login))
    if not edits or rule_proof.admits_no_more(old, new, may_have_login=True):
        return
    remark = _describe_ambiguous_rule(old, new)
    if not before.has_login and rule_proof.admits_no_more(old, new, may_have_login=False):
        if before.was_read_without_login:
            return
        remark = _LOGIN_UNREAD
    for edit in edits:
        yield Widening(Part.RULES, edit, remark)


def _describe_ambiguous_rule(old: rule_lists.Rules, new: rule_lists.Rules) -> str:
    """Return a remark on the first added or removed rule with an ambiguous path; "" for none."""
    for rule in (*new, *old):
        if rule.is_ambiguous and (rule in old) != (rule in new):
            return f"{rule.value} may match any request or none, as Pangolin's versions differ"
    return ""


def restrict_policy(before: AccessPolicy, wanted: AccessPolicy) -> AccessPolicy:
    """Return the policy to deploy while a change is held.

    It has no widening against `before`, and every part of `wanted` that only closes. A list
    of rules that pic has not set stays whole, because the hold is also there to protect that list.
    """
    widened_parts = {widening.part for widening in find_widenings(before, wanted)}
    if not widened_parts:
        return wanted
    kept = wanted.with_parts_from(before, widened_parts - LOGINS)
    if Part.RULES in widened_parts and may_narrow_rules(before) and not wanted.private:
        common = intersect_rules(before.rules, wanted.rules, new_has_login=wanted.has_login)
        kept = kept if common == before.rules else kept.with_part(Part.RULES, common)
    if not widened_parts.isdisjoint(LOGINS):
        kept = kept.with_parts_from(_intersect_logins(before, wanted), LOGINS)
    if kept.private and not before.private and not _can_be_private(kept):
        return replace(kept, private=False)
    return kept


def may_narrow_rules(policy: AccessPolicy) -> bool:
    """Say whether a hold may change the rules of a host, as it has none but pic's own."""
    if policy.shared or policy.get_unread_reason(Part.RULES):
        return False
    return Part.RULES in policy.managed or not policy.rules


def _can_be_private(policy: AccessPolicy) -> bool:
    """Say whether a policy has `sso`, and no other login method, rule or protection.

    A private host, which only Pangolin's VPN clients reach, admits by roles and users alone. A host
    that needs anything else has to stay on the internet.
    """
    has_other_login = policy.emails is not None or policy.credentials
    has_other_protection = policy.rules or policy.certificate or policy.shared
    return policy.sso and not has_other_login and not has_other_protection


def _intersect_logins(before: AccessPolicy, wanted: AccessPolicy) -> AccessPolicy:
    """Return a policy whose login admits only visitors who pass both the old and the new login.

    If the roles change from Devs and Ops to Ops and Sales, only Ops remains. If the two logins have
    no method in common, the result is `before`, so that the host keeps a login.
    """
    widened_parts = {widening.part for widening in _find_added_logins(before, wanted)}
    kept = wanted.with_parts_from(before, widened_parts.intersection((Part.SSO, *SECRETS)))
    for part in widened_parts.intersection(_LISTS):
        was_in_force = before.emails is not None if part is Part.EMAILS else before.sso
        common = _list_admitted_by_both(before, wanted, part)
        if was_in_force and common != getattr(before, part):
            kept = kept.with_part(part, common)
        else:
            # This keeps who manages the list, so a list of others does not become pic's.
            kept = kept.with_parts_from(before, [part])
    return kept if kept.has_login else before


def _list_admitted_by_both(
    before: AccessPolicy, wanted: AccessPolicy, part: Part
) -> tuple[str, ...]:
    """Return the roles, users or addresses that both policies admit, sorted.

    For the whitelists `*@example.com` and `ann@example.com`, that is `ann@example.com`.
    """
    return list_common_members([_list_admitted(before, part), _list_admitted(wanted, part)])


def list_common_members(lists: Collection[Collection[str]]) -> tuple[str, ...]:
    """Return the entries of some lists that each of them admits, sorted."""
    members = {member for listed in lists for member in listed}
    for listed in lists:
        members = {member for member in members if is_admitted(member, listed)}
    return tuple(sorted(members))
