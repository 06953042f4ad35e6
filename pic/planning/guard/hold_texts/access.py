"""Writes the messages about held changes that would let more visitors into a host.

A held change waits for a user's approval. The ones here are a lost login, a lost block, and other
*widenings* of access in Pangolin, such as a new role.

Some concern a *second name*: docs.example.com would lead to the same application as
wiki.example.com, but without the protection that wiki.example.com got in Pangolin's dashboard.
"""

from collections.abc import Sequence

from pic.core import wording
from pic.core.text import format_first_names
from pic.model.access_control.access import ALLOW, CREDENTIALS, DENY, AccessRule
from pic.model.access_control.policy import MEMBERS, Part
from pic.model.access_control.rule_lists import RuleAdded
from pic.model.access_control.widening import WayInAdded, Widening, is_admitted, may_narrow_rules
from pic.model.formats import format_way_in
from pic.model.names import INGRESS
from pic.model.register import Barrier
from pic.planning.guard import kinds
from pic.planning.guard.hold_texts.common import HoldText, describe_earlier_hold, join_reasons
from pic.planning.guard.hold_texts.compared_cells import format_old_and_new
from pic.planning.hosts.backends.cluster_addresses import shorten_address
from pic.planning.ownership import change_reasons
from pic.planning.sources.keys import PREFIX, REQUIRE_LOGIN, SECRET_REFS

_LOST = {Part.SSO: "login", Part.BLOCKED: "access block"}


def describe_lost_login_or_block(change: kinds.LostLoginOrBlock) -> HoldText:
    """Word the end of a host's last login method, of its block, or of both."""
    if change.is_behind_proxy and not kinds.ends_login(change):
        reason = _explain_lost_block_at_proxy(change)
    elif change.subject.is_new_second_name:
        reason = _explain_second_name(change)
    else:
        reason = _explain_lost_login_or_block(change)
        if change.access.lacks_required_login:
            reason += f". Without a login, {PREFIX}{REQUIRE_LOGIN} blocks the host"
        reason = _with_unmanaged_loss(reason, change)
    if change.default_login_has_ended and kinds.ends_login(change):
        setting = wording.name_setting("defaultLogin")
        reason = f"the login came from {setting}, which is now off, and {reason}"
    return HoldText(
        reason=_with_judgement(reason, change), meanwhile=_describe_kept_credentials(change)
    )


def _explain_lost_login_or_block(change: kinds.LostLoginOrBlock) -> str:
    """Return which annotations an Ingress or route has dropped, or else that none asks for them."""
    host = change.subject
    planned = change.access.planned
    sources = change.access.sources
    if planned.kept and Part.BLOCKED not in change.parts and host.live and host.live.is_observed:
        # A `kept` host is planned as Pangolin has it, for example because its Ingress has an error.
        # That Ingress may still ask for the login, so the message must not blame it.
        return "the login was removed in Pangolin, and the host would be public without it"
    missing = _list_missing_annotations(change)
    if dropped := change_reasons.find_dropped_annotations(planned, sources, missing, host.entry):
        source, names = dropped
        noun = "annotation" if len(names) == 1 else "annotations"
        keys = " and ".join(f"{PREFIX}{name}" for name in names)
        reason = f"{source.title} no longer has the {noun} {keys}"
    else:
        lost = " and ".join(_LOST[widening.part] for widening in change.widenings)
        source_kinds = sorted({owner.about.kind for owner in planned.owners}) or [INGRESS]
        reason = f"no {' or '.join(source_kinds)} asks for the {lost}"
        if details := change_reasons.explain_missing_annotations(planned, sources, missing).text:
            reason += f". {details}"
    if kinds.ends_login(change) and change_reasons.may_have_pangolins_login(host.entry, host.live):
        reason += (
            ". If no Ingress ever asked for a login, this is Pangolin's default login for new"
            " hosts, which an earlier version of pic left on by mistake"
        )
    return reason


def _list_missing_annotations(change: kinds.LostLoginOrBlock) -> list[str]:
    """Return the annotations that would ask for the lost block or login again."""
    entry = change.subject.entry
    names = []
    if Part.BLOCKED in change.parts:
        names.append(change_reasons.BLOCK)
    if kinds.ends_login(change):
        credentials = entry.access.credentials
        names += [SECRET_REFS[credential] for credential in credentials]
        drops_requirement = entry.requires_login and not change.access.planned.requires_login
        if drops_requirement:
            names.append(REQUIRE_LOGIN)
        if entry.sso or not (credentials or drops_requirement):
            names.append(change_reasons.SSO)
    return names


def _explain_lost_block_at_proxy(change: kinds.LostLoginOrBlock) -> str:
    """Return why a host that leads to an ingress controller or a Gateway would lose its block.

    The block may have come from the annotation `block-access`, or from an address allow list of
    that controller or Gateway. So the text covers both causes.
    """
    if change.has_unlisted_kinds:
        return (
            "pic sees no cause for the block any more, but an address allow list may be among the"
            " objects that it may not list"
        )
    return (
        f"neither {change_reasons.BLOCK} nor an address allow list keeps the host blocked any more"
    )


def _describe_kept_credentials(change: kinds.LostLoginOrBlock) -> str | None:
    """Return a text such as "keeps its password", if the host would lose credentials alone."""
    entry = change.subject.entry
    if Part.BLOCKED in change.parts or entry.sso or not entry.access.credentials:
        return None
    names = (CREDENTIALS[credential] for credential in entry.access.credentials)
    return f"keeps its {' and '.join(names)}"


def describe_lost_sign(change: kinds.LostSign) -> HoldText:
    """Word the first opening of paths that were closed for another controller's protection."""
    shown = format_first_names(change.shown_paths)
    backends = format_first_names(list(map(shorten_address, change.backends)))
    reason = (
        f"another controller's protection no longer keeps {shown} closed, so strangers would"
        f" reach {backends} there, which was never public. If that is not intended, restore the"
        " protection, or add a deny rule"
    )
    return HoldText(reason=reason, meanwhile=f"keeps {shown} closed")


def describe_lost_opt_out(change: kinds.LostOptOut) -> HoldText:
    """Word the exposure of routes whose Gateway has lost `enabled: "false"`."""
    reason = (
        f'Gateway {change.gateway} no longer has {PREFIX}enabled: "false", so pic would expose'
        f" {format_first_names(change.routes)}, and each further route of that Gateway. If that is"
        " not intended, restore the annotation"
    )
    meanwhile = "gains no backend" if change.subject.live else "is not published"
    return HoldText(reason=reason, meanwhile=meanwhile)


def describe_wider_access(
    change: kinds.WiderAccess | kinds.VisibilityChange, *, is_certain: bool
) -> HoldText:
    """Word widenings such as a new role, a removed rule, or the end of a private visibility."""
    parts = dict.fromkeys(widening.part for widening in change.widenings)
    meanwhile = None
    if all(part in MEMBERS for part in parts):
        # The default text says that the host keeps its roles or users. But a host with only `sso`
        # admits just administrators, and has no roles or users to keep.
        meanwhile = f"lets in no further {' or '.join(parts)}"
        if isinstance(change, kinds.Return):
            meanwhile = "keeps out whom the dashboard has taken off"
    elif Part.RULES in parts and may_narrow_rules(change.access.before):
        meanwhile = "admits only visitors whom both its old and its new access admit"
    reason = _with_judgement(_explain_wider_access(change, is_certain=is_certain), change)
    return HoldText(reason=reason, meanwhile=meanwhile)


def _explain_wider_access(
    change: kinds.WiderAccess | kinds.VisibilityChange, *, is_certain: bool
) -> str:
    _, new = format_old_and_new(change)
    remarks = dict.fromkeys(widening.remark for widening in change.widenings if widening.remark)
    reason = "; ".join((f"more visitors would get in: {new}", *remarks))
    returns = [widening for widening in change.widenings if widening in change.access.returns]
    if returns:
        reason += (
            f". Pangolin no longer has {_name_cut_entries(change, returns)}. Someone has taken that"
            " off in the dashboard, or has restored an older backup. To keep it off, remove it from"
            " the annotation"
        )
    before = change.access.before
    waiting = []
    widens_rules = any(widening.part is Part.RULES for widening in change.widenings)
    if widens_rules and not may_narrow_rules(before):
        waiting = _list_stricter_edits(before.rules, change.access.wanted.rules)
    if waiting:
        delay = "this waits too" if is_certain else "a hold would also delay this"
        reason += (
            f". Rules that pic has not set stay whole, so {delay}: {format_first_names(waiting)}"
        )
    if isinstance(change, kinds.VisibilityChange) and change.ends_block:
        reason += ". The access block would also end"
    if change.subject.is_new_second_name:
        return join_reasons(reason, _explain_second_name(change))
    return _with_unmanaged_loss(reason, change)


def _name_cut_entries(change: kinds.AccessChange, returns: Sequence[Widening]) -> str:
    """Name what was taken off. A returning `*@example.com` may stand for a single address."""
    names: list[str] = []
    for widening in returns:
        match widening.edit:
            case WayInAdded(member) if member:
                cut = getattr(change.subject.cut_lists, widening.part)
                names += (
                    format_way_in(widening.part, it) for it in cut if is_admitted(it, [member])
                )
            case RuleAdded(rule):
                names.append(rule)
            case _:
                pass
    return format_first_names(names)


def _list_stricter_edits(kept: Sequence[AccessRule], wanted: Sequence[AccessRule]) -> list[str]:
    """Name each new `deny` and removed `allow`, which a user expects to take effect at once."""
    edits = [f"adding {rule}" for rule in wanted if rule.action == DENY and rule not in kept]
    for old in kept:
        is_still_allowed = any(rule.action == ALLOW and rule.covers(old) for rule in wanted)
        if old.action == ALLOW and not is_still_allowed:
            edits.append(f"removing {old}")
    return edits


def _with_unmanaged_loss(reason: str, change: kinds.AccessChange) -> str:
    """Return the reason, with a warning if protection that was set outside pic would end."""
    if not change.access.loses_unmanaged:
        return reason
    own = change.subject.entry.access.credentials
    by_others = [name for name in change.access.before.credentials if name not in own]
    example = f", such as its {CREDENTIALS[by_others[0]]}" if by_others else ""
    return (
        f"{reason}. Under this or an earlier name, the host had protection that was set outside"
        f" pic{example}. A new resource would not have that protection"
    )


def _with_judgement(reason: str, change: kinds.AccessChange) -> str:
    """Return the reason, with why the settings do not let the change pass without an approval."""
    if any(widening in change.access.of_dashboard for widening in change.widenings):
        reason += ". That would undo an edit from Pangolin's dashboard"
    if change.bypass:
        reason = join_reasons(reason, _describe_bypass(*change.bypass))
    if change.was_held_earlier:
        reason = join_reasons(reason, describe_earlier_hold(change, "maxWeakened"))
    if change.lacks_auto_approval:
        setting = wording.name_setting("autoApprove")
        reason += f". With {setting} set to explicit, pic would deploy this edit"
    return reason


def _describe_bypass(other_host: str, bypassed: Barrier) -> str:
    """Return a clause on the protection of another host that a second name would bypass."""
    barrier = {
        Barrier.LOGIN: f"without the login that {other_host} got in Pangolin's dashboard",
        Barrier.ADDRESS_LIST: (
            f"without the list of addresses that {other_host} got in Pangolin's dashboard"
        ),
        Barrier.BLOCK: "which should have a login and had lost it",
        Barrier.UNREAD_RULES: "whose rules pic has failed to read. Each run tries again",
    }[bypassed]
    return f"the host may lead to the same application as {other_host}, {barrier}"


def _explain_second_name(change: kinds.AccessChange) -> str:
    """Return why a new second name waits, and how to protect it."""
    entry = change.subject.entry
    reason = f"{_describe_bypass(entry.second_name_of, entry.bypassed)}. "
    if change.access.wanted.has_login:
        reason += (
            "Visitors can skip the new host's login. To protect all of it, remove the allow rules"
            f" from {PREFIX}rules"
        )
    else:
        reason += (
            f"To protect the new host, add the annotation {PREFIX}sso or"
            f" {PREFIX}{SECRET_REFS['password']}"
        )
    if entry.bypassed is Barrier.ADDRESS_LIST:
        reason += f", or repeat the list in {PREFIX}rules"
    return reason
