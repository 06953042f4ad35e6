"""Decides which requests bring a resource about, and in which order. No I/O.

The order is safety: at no moment may more visitors pass than either before or after.

    tighten  →  new backends  →  changed backends  →  old backends go  →  loosen

A resource without backends is not public, so a new one gets everything else before its first
backend. Pangolin asks for a login, by `sso`, by a whitelist of emails or by a credential, and a
visitor passes with any of them. So one that replaces another is switched on before the other is
switched off. Where credentials change and no login stays, the host is blocked meanwhile. Rules come
before the login: `ACCEPT` opens, `DROP` closes, `PASS` asks for the login.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from pic.core.json_values import Raw
from pic.model.access_control.access import build_header_rows
from pic.model.backends import Backend
from pic.model.pass_through import SSO_PROVIDER
from pic.targets.pangolin_api.client import (
    check_requests,
    credentials,
    naming,
    parse,
    rules,
    targets,
)
from pic.targets.pangolin_api.client.errors import make_invalid_error
from pic.targets.pangolin_api.client.model import (
    BLOCK,
    ENABLED,
    RULED,
    SSO,
    WHITELIST,
    Live,
    PangolinRule,
    Wanted,
)
from pic.targets.pangolin_api.client.openapi import Dialect

_NONE: frozenset[str] = frozenset()


@dataclass(frozen=True, slots=True)
class WriteStep:
    """One request.

    Attributes:
        path: The path below the one of the resource, or a whole one if it begins with `/target`.
        action: The permission of the API key that it needs.
        credential: The credential that it removes, or without a body sets: no step has a secret.
    """

    method: str
    path: str
    action: str
    body: Raw | None = None
    credential: str = ""


@dataclass(frozen=True, slots=True)
class Steps:
    """All requests of an update, in this order.

    Attributes:
        wait_for_health: Whether the new backends must be healthy before `old` is sent.
        closes: Whether `tighten` changes who may pass; `loosen` always does.
        is_blocked: Whether the host is blocked while its login changes. The proxy must have that
            block before `loosen` is sent.
        reopen: Lifts that block, once all else is in force.
        provider: Sets the identity provider, alone and last. If the provider has been deleted,
            Pangolin drops the whole request, also a login or a block in it.
    """

    tighten: tuple[WriteStep, ...]
    new: tuple[WriteStep, ...]
    old: tuple[WriteStep, ...]
    loosen: tuple[WriteStep, ...]
    wait_for_health: bool
    closes: bool
    is_blocked: bool
    reopen: tuple[WriteStep, ...]
    provider: tuple[WriteStep, ...]

    @property
    def all(self) -> tuple[WriteStep, ...]:
        """All requests in their order."""
        return (*self.tighten, *self.new, *self.old, *self.loosen, *self.reopen, *self.provider)


def without_http_fields(wanted: Wanted) -> Wanted:
    """Return a port's resource without the fields that only HTTP hosts have.

    A port has no block, so a blocked port is disabled. Its options are dropped too, because
    with a sticky session for TCP, Traefik would refuse the routes of all resources.
    """
    bare = tuple(
        Backend(backend.ip, backend.port, site=backend.site, enabled=backend.enabled)
        for backend in wanted.targets
    )
    is_enabled = wanted.enabled and not wanted.block
    return Wanted(
        host=wanted.host,
        nice_id=wanted.nice_id,
        domain_id="",
        subdomain=None,
        targets=bare,
        sso=False,
        enabled=is_enabled,
    )


def plan_update(live: Live, wanted: Wanted, dialect: Dialect) -> Steps:
    """Return the requests that make a live resource the wanted one; none if nothing differs.

    Raises:
        PangolinError: This Pangolin does not have a field that is needed.
    """
    rules.require_supported_matches(wanted.rules or (), dialect.matches)
    names = check_requests.compare_names(live.fields, wanted.pass_through)
    change = targets.compute_changes(live.targets, wanted.targets, dialect.backend, names)
    moves = bool(change.renames or change.creates or change.updates or change.deletes)
    access = _AccessChange(live, wanted, moves=moves)
    neutral = _build_neutral_fields(live, wanted, dialect)
    reopen: list[WriteStep] = []
    neutral.pop(SSO_PROVIDER.field, None)
    # The resource gets its new names after its checks. Otherwise the run after a kill would see no
    # change of a name, and the checks would keep the old one.
    late_names: Raw = {}
    if change.renames:
        late_names = {
            option.field: neutral.pop(option.field) for option in names if option.field in neutral
        }
    name = naming.choose_display_name(live.fields, wanted.host)
    if access.needs_block and not wanted.block:
        access = _AccessChange(live, replace(wanted, block=True), moves=moves)
        reopen = _build_update_steps({BLOCK: False, "name": name})
        neutral.pop("name", None)
    tighten = access.plan_tightening()
    loosen = access.plan_loosening()
    if reopen and not live.get_flag(BLOCK):
        tighten = _with_fields(tighten, {"name": naming.format_temporary_block_name(name)})
    if not live.targets:
        tighten = _merge_updates([*tighten, *loosen])
        loosen = []
    closes = bool(tighten)
    tighten, loosen = _with_neutral_fields(tighten, loosen, neutral)
    for body in _list_update_bodies([*tighten, *loosen]):
        _refuse_unknown_fields(body, dialect.update, "a resource")
    for body in [*change.creates, *(body for _, body in change.updates)]:
        _refuse_unknown_fields(body, dialect.backend, "a target")
    return Steps(
        tighten=tuple(tighten),
        new=tuple(_build_backend_steps(change, late_names)),
        old=tuple(
            WriteStep("DELETE", f"/target/{backend_id}", "deleteTarget")
            for backend_id in change.deletes
        ),
        loosen=tuple(loosen),
        wait_for_health=change.wait_for_health,
        closes=closes,
        is_blocked=access.needs_block,
        reopen=tuple(reopen),
        provider=tuple(_build_provider_steps(live, wanted)),
    )


def leaves_a_backend(live: Live, wanted: Wanted) -> bool:
    """Say whether a resource leads to an address that it should no longer lead to."""
    addresses = {backend.ip for backend in wanted.targets}
    present = (
        targets.decode_backend(backend.fields) for backend in live.targets if backend.is_enabled
    )
    return any(backend.ip not in addresses and not backend.is_closed for backend in present)


def build_protection_fields(live: Live, wanted: Wanted) -> Raw:
    """Return the fields that block, disable or first protect a host, if it still lacks them.

    After an update has failed, they are sent alone, so that no other field can make them fail.
    """
    fields: dict[str, object] = {}
    if wanted.block and not live.get_flag(BLOCK):
        fields[BLOCK] = True
    if not wanted.enabled and live.get_flag(ENABLED) is not False:
        fields[ENABLED] = False
    if (wanted.sso or wanted.emails) and not live.in_force.has_login and live.policy is None:
        login_switch = SSO if wanted.sso else WHITELIST
        fields[login_switch] = True
    return fields


def _build_backend_steps(change: targets.BackendChanges, names: Raw) -> Iterator[WriteStep]:
    """Yield the requests that rename checks, set the resource's `names`, and write backends."""
    for backend_id, body in change.renames:
        yield WriteStep("POST", f"/target/{backend_id}", "updateTarget", body)
    yield from _build_update_steps(names)
    for body in change.creates:
        yield WriteStep("PUT", "/target", "createTarget", body)
    for backend_id, body in change.updates:
        yield WriteStep("POST", f"/target/{backend_id}", "updateTarget", body)


def _build_update_steps(fields: Raw) -> list[WriteStep]:
    """Return a list with the request that sets fields of the resource; empty for no fields."""
    return [WriteStep("POST", "", "updateResource", fields)] if fields else []


def _list_update_bodies(steps: Iterable[WriteStep]) -> list[Raw]:
    return [step.body or {} for step in steps if step.action == "updateResource"]


def _merge_updates(steps: list[WriteStep]) -> list[WriteStep]:
    """Return the steps with all updates merged into one, for a resource that has no backends.

    Such a resource is not public, so the order of tightening and loosening does not matter.

    The whitelist must be on while its emails are set, so the update comes early, unless it ends the
    whitelist. The rules that go come before it, because `applyRules` would wake them.
    """
    fields: dict[str, object] = {}
    for body in _list_update_bodies(steps):
        fields.update(body)
    early_actions = {"deleteResourceRule"}
    if fields.get(WHITELIST) is False:
        early_actions.add("setResourceWhitelist")
    early_steps = [step for step in steps if step.action in early_actions]
    others = [step for step in steps if step.action != "updateResource" and step not in early_steps]
    return [*early_steps, *_build_update_steps(fields), *others]


def _with_neutral_fields(
    tighten: list[WriteStep], loosen: list[WriteStep], neutral: Raw
) -> tuple[list[WriteStep], list[WriteStep]]:
    """Return `tighten` and `loosen`, with the fields that do not affect access in one of them.

    Where possible, the fields go into an update that is sent anyway, which saves a request.
    """
    if _list_update_bodies(loosen) and not _list_update_bodies(tighten):
        return tighten, _with_fields(loosen, neutral)
    return _with_fields(tighten, neutral), loosen


def _with_fields(steps: list[WriteStep], fields: Raw) -> list[WriteStep]:
    """Return the steps with fields added to the first update, or to a new one at the front.

    A field that the update already has keeps its value.
    """
    for at, step in enumerate(steps):
        if step.action == "updateResource":
            body = {**fields, **(step.body or {})}
            return [*steps[:at], *_build_update_steps(body), *steps[at + 1 :]]
    return [*_build_update_steps(fields), *steps]


def _build_neutral_fields(live: Live, wanted: Wanted, dialect: Dialect) -> dict[str, object]:
    """Return the changed fields that do not decide who passes, such as name, host and headers."""
    name = naming.choose_display_name(live.fields, wanted.host)
    fields: dict[str, object] = {"niceId": wanted.nice_id, "name": name}
    if wanted.ssl is not None:
        fields["ssl"] = wanted.ssl
    for option, value in wanted.pass_through.items():
        fields[option.field] = option.type.to_pangolin(value)
    if wanted.headers is not None:
        fields[parse.HEADERS] = build_header_rows(wanted.headers) or None
    if wanted.response_headers is not None:
        fields[parse.RESPONSE_HEADERS] = build_header_rows(wanted.response_headers) or None
    changed = _select_changed_fields(live, fields)
    if _is_suspended(live):
        del changed["name"]  # it says who has disabled the host, so it changes with that
    if parse.HEADERS in changed and parse.REQUEST_HEADERS in dialect.update:
        changed[parse.REQUEST_HEADERS] = changed.pop(parse.HEADERS)
    if live.host != wanted.host:
        changed |= _build_address_fields(wanted)
    return changed


def _build_address_fields(wanted: Wanted) -> Raw:
    """Return the fields that move a resource to the wanted host or port."""
    if wanted.port:
        return {"proxyPort": wanted.port.number}
    # A subdomain without its domain changes nothing, without an error.
    return {"subdomain": wanted.subdomain, "domainId": wanted.domain_id}


def _build_provider_steps(live: Live, wanted: Wanted) -> list[WriteStep]:
    """Return the request that changes the identity provider; none if that stays."""
    provider_id = wanted.pass_through.get(SSO_PROVIDER)
    if provider_id is None:
        return []
    fields = {SSO_PROVIDER.field: int(provider_id) if provider_id else None}
    return _build_update_steps(_select_changed_fields(live, fields))


def _is_suspended(live: Live) -> bool:
    """Say whether pic itself has disabled the host after a failed change, as its name shows."""
    return live.get_flag(ENABLED) is False and naming.marks_suspension(live.fields.get("name"))


def _select_changed_fields(live: Live, fields: Mapping[str, object]) -> dict[str, object]:
    """Return the fields whose values differ from the live ones."""
    # An empty text and null are the same for Pangolin.
    return {
        name: value
        for name, value in fields.items()
        if (live.fields.get(name) or None) != (value or None)
    }


def _refuse_unknown_fields(body: Raw, fields: frozenset[str], what: str) -> None:
    """Raise if a body has a field that is not among the `fields` that this Pangolin has."""
    unknown = sorted(body.keys() - fields)
    if unknown:
        raise make_invalid_error(
            f"this Pangolin does not support {', '.join(unknown)} of {what}. Update Pangolin, or"
            " remove the annotation that needs it"
        )


def _is_switch_on(live: Live, switch: str, wanted: object) -> bool:
    """Say whether a switch of the live resource is on.

    An unknown switch counts as the opposite of what is wanted, so that it is sent. If `wanted` is
    None, pic does not set the switch, and an unknown one counts as off.
    """
    known = live.get_flag(switch)
    if known is not None:
        return known
    return wanted is not None and not wanted


def _list_login_switches(*, sso: bool, whitelist: bool) -> set[str]:
    """Return the names of the login switches that are on."""
    switches: set[str] = set()
    if sso:
        switches.add(SSO)
    if whitelist:
        switches.add(WHITELIST)
    return switches


def _build_switch_fields(start: set[str], end: set[str]) -> dict[str, object]:
    """Return the fields that change the login switches that are on from `start` to `end`."""
    return {name: name in end for name in (SSO, WHITELIST) if (name in start) != (name in end)}


class _AccessChange:
    """Decides which part of a change of access comes before the backends change, and which after.

    In between, only visitors pass who pass before and after. `_logins_before`, `_logins_between`
    and `_logins_after` name the login switches that are on in each of the three phases.

    Attributes:
        needs_block: Whether only a temporary block can ensure that, or a killed run has left one.
    """

    def __init__(self, live: Live, wanted: Wanted, *, moves: bool) -> None:
        """Decide the phases; `moves` says whether any backend is created, updated or deleted."""
        self._live = live
        self._wanted = wanted
        self._is_ruled = _is_switch_on(live, RULED, wanted.rules)
        has_whitelist = _is_switch_on(live, WHITELIST, wanted.emails)
        wants_whitelist = has_whitelist if wanted.emails is None else bool(wanted.emails)
        has_sso = _is_switch_on(live, SSO, wanted.sso)
        self._logins_before = _list_login_switches(sso=has_sso, whitelist=has_whitelist)
        self._logins_after = _list_login_switches(sso=wanted.sso, whitelist=wants_whitelist)
        credential_change = credentials.compute_change(live, wanted)
        policy_before = replace(live.in_force, sso=has_sso, emails=() if has_whitelist else None)
        self._had_login = policy_before.has_login
        will_have_login = wanted.declared.with_unmanaged_from(policy_before).has_login
        staying_logins = self._logins_before & self._logins_after
        keeps_a_method = bool(staying_logins or credential_change.staying)
        replaces_login = self._had_login and will_have_login and not keeps_a_method
        gains_or_loses_login = self._had_login != will_have_login
        # In a move, the Secret of one namespace must never stand before the backend of the other.
        is_risky_move = gains_or_loses_login and leaves_a_backend(live, wanted)
        changes_credentials = bool(credential_change.going or credential_change.coming)
        credentials_need_block = changes_credentials and (replaces_login or is_risky_move)
        has_leftover_block = naming.marks_temporary_block(live.fields.get("name"))
        self.needs_block = bool(live.targets) and (credentials_need_block or has_leftover_block)
        # The credentials that come and go before the backends change; the others do so afterwards.
        self._credentials = credential_change
        self._early_credentials = credentials.CredentialChange(
            staying=credential_change.staying, going=_NONE, coming=_NONE
        )
        if not self._had_login:
            self._logins_between = self._logins_after
            if not credentials_need_block:
                self._early_credentials = credential_change
        elif credentials_need_block or not will_have_login:
            self._logins_between = self._logins_before
        else:
            # A whitelist without emails asks for a login that no visitor has.
            self._logins_between = {WHITELIST} if replaces_login else staying_logins
            going = (
                credential_change.going
                if moves
                else credential_change.going - credential_change.coming
            )
            self._early_credentials = replace(self._early_credentials, going=going)
        logins = rules.LoginPhases(
            before=self._had_login, between=self._had_login or will_have_login
        )
        # Rules that pic does not set neither come nor go.
        live_rules = () if wanted.rules is None else live.rules
        self._rules = rules.RuleChange(
            live_rules, wanted.rules or (), logins, is_ruled=self._is_ruled
        )

    def plan_tightening(self) -> list[WriteStep]:
        """Return the requests that come before the backends change, and admit fewer visitors."""
        fields = _build_switch_fields(self._logins_before, self._logins_between)
        if self._wanted.block or (WHITELIST in fields and self._has_old_emails()):
            fields |= _select_changed_fields(self._live, {"blockAccess": True})
        if not self._wanted.enabled and self._live.get_flag(ENABLED) is not False:
            fields["enabled"] = False
        if self._starts_rules() and self._has_closing_rule():
            fields["applyRules"] = True
        return [
            *_build_credential_steps(
                coming=self._early_credentials.coming, going=self._early_credentials.going
            ),
            *self._build_closing_rule_steps(),
            *_build_update_steps(fields),
            *_build_email_steps(self._live.emails, self._compute_interim_emails()),
            *self._build_member_steps(before=True),
        ]

    def plan_loosening(self) -> list[WriteStep]:
        """Return the requests that come after the backends change, and admit more visitors."""
        whitelist_fields = self._build_late_whitelist_fields()
        fields = _build_switch_fields(
            self._logins_between | whitelist_fields.keys(), self._logins_after
        )
        was_blocked = self._live.get_flag(BLOCK) is not False or self._has_old_emails()
        if was_blocked and not self._wanted.block:
            fields["blockAccess"] = False
        if self._wanted.enabled and not self._live.get_flag(ENABLED):
            fields["enabled"] = True
            if _is_suspended(self._live):
                fields["name"] = naming.choose_display_name(self._live.fields, self._wanted.host)
        if self._starts_rules() and not self._has_closing_rule():
            fields["applyRules"] = True
        if self._is_ruled and self._wanted.rules == ():
            fields["applyRules"] = False
        return [
            *self._build_member_steps(before=False),
            *_build_update_steps(whitelist_fields),
            *_build_email_steps(self._compute_interim_emails(), self._compute_final_emails()),
            *self._build_late_credential_steps(),
            *self._build_opening_rule_steps(),
            *_build_update_steps(fields),
            *self._build_last_rule_steps(),
        ]

    def _build_late_whitelist_fields(self) -> dict[str, object]:
        """Return the fields that switch the whitelist on, if that comes after the backends change.

        Its emails can only be set afterwards, so a block keeps out the old ones until then.
        """
        fields: dict[str, object] = {}
        if WHITELIST in self._logins_after - self._logins_between:
            fields[WHITELIST] = True
            if self._has_old_emails():
                fields["blockAccess"] = True
        return fields

    def _build_late_credential_steps(self) -> list[WriteStep]:
        """Return the requests for the changes of credentials that the tightening has not made."""
        coming = self._credentials.coming - self._early_credentials.coming
        # To set a credential replaces its old value, so one that comes needs no removal.
        going = self._credentials.going - self._early_credentials.going - self._credentials.coming
        return _build_credential_steps(coming, going)

    # Emails. Pangolin accepts them only while the whitelist is on, and keeps them while it is off.

    def _has_old_emails(self) -> bool:
        """Say whether the whitelist begins with emails that must not pass, so a block is needed.

        Where all visitors pass before, the emails are replaced before the backends change.
        """
        begins = WHITELIST in self._logins_after - self._logins_before and self._had_login
        allowed = self._compute_admitted_emails() if SSO in self._logins_after else frozenset()
        return begins and bool(self._live.emails - allowed)

    def _compute_interim_emails(self) -> frozenset[str]:
        """Return the emails that Pangolin stores after the tightening, while the backends change.

        A whitelist that stays on keeps only the emails that are still wanted. One that is the
        host's first login gets the wanted emails at once. Otherwise the stored emails stay.
        """
        live = self._live.emails
        if WHITELIST not in self._logins_between or not self._logins_after:
            return live
        if WHITELIST in self._logins_before:
            return live & self._compute_admitted_emails()
        return live if self._had_login else self._compute_admitted_emails()

    def _compute_final_emails(self) -> frozenset[str]:
        """Return the emails that Pangolin stores in the end, even if the whitelist is off then."""
        if WHITELIST in self._logins_after:
            return self._compute_admitted_emails()
        return self._compute_interim_emails()

    def _compute_admitted_emails(self) -> frozenset[str]:
        """Return the emails that the whitelist lets pass in the end."""
        if WHITELIST not in self._logins_after:
            return frozenset()
        return self._live.emails if self._wanted.emails is None else self._wanted.emails

    # Roles and users

    def _build_member_steps(self, *, before: bool) -> list[WriteStep]:
        """Return the requests for roles and users: removals if `before`, else additions."""
        roles = _choose_members_to_send(self._live.roles, self._wanted.roles, before=before)
        users = _choose_members_to_send(self._live.users, self._wanted.users, before=before)
        if self._live.hides_users:
            # Only the whole wanted list, sent early, removes users whom pic cannot see.
            users = self._wanted.users if before else None
        steps = []
        if roles is not None:
            steps.append(
                WriteStep("POST", "/roles", "setResourceRoles", {"roleIds": sorted(roles)})
            )
        if users is not None:
            steps.append(
                WriteStep("POST", "/users", "setResourceUsers", {"userIds": sorted(users)})
            )
        return steps

    # Rules

    def _starts_rules(self) -> bool:
        return bool(self._wanted.rules) and not self._is_ruled

    def _has_closing_rule(self) -> bool:
        return any(rule.action != "ACCEPT" for rule in self._wanted.rules or ())

    def _build_closing_rule_steps(self) -> list[WriteStep]:
        """Return the requests that create and delete rules before the backends change."""
        steps: list[WriteStep] = []
        for batch in self._rules.closing:
            steps += [_build_rule_creation(rule) for rule in batch.new]
            steps += [_build_rule_deletion(rule_id) for rule_id in batch.old]
        return steps

    def _build_opening_rule_steps(self) -> list[WriteStep]:
        """Return the requests that create rules after the backends have changed."""
        return [_build_rule_creation(rule) for rule in self._rules.opening]

    def _build_last_rule_steps(self) -> list[WriteStep]:
        """Return the requests that delete rules at the end of the loosening."""
        return [_build_rule_deletion(rule_id) for rule_id in self._rules.last]


def _build_credential_steps(coming: Iterable[str], going: Iterable[str]) -> list[WriteStep]:
    """Return the requests that set the `coming` credentials, and then remove the `going` ones.

    A step that sets a credential has no body. The secret value is added only when it is sent.
    """

    def build_step(name: str, body: Raw | None) -> WriteStep:
        return WriteStep(
            method="POST",
            path=credentials.ROUTES[name].path,
            action=credentials.ROUTES[name].action,
            body=body,
            credential=name,
        )

    return [
        *(build_step(name, None) for name in sorted(coming)),
        *(build_step(name, credentials.build_body(name, None)) for name in sorted(going)),
    ]


def _build_email_steps(start: frozenset[str], end: frozenset[str]) -> list[WriteStep]:
    """Return the request that changes the whitelist from `start` to `end`; none if equal."""
    if start == end:
        return []
    return [WriteStep("POST", "/whitelist", "setResourceWhitelist", {"emails": sorted(end)})]


def _build_rule_deletion(rule_id: int) -> WriteStep:
    return WriteStep("DELETE", f"/rule/{rule_id}", "deleteResourceRule")


def _choose_members_to_send[Member: (int, str)](
    live: frozenset[Member], wanted: frozenset[Member] | None, *, before: bool
) -> frozenset[Member] | None:
    """Return the list of roles or users to send in one phase; None if no request is needed.

    Before the backends change, the list has only the members who stay. Afterwards it is the wanted
    one. So from {a, b} to {b, c}, pic sends {b}, and later {b, c}.
    """
    if wanted is None:
        return None
    staying = live & wanted
    if before:
        return staying if staying != live else None
    return wanted if wanted != staying else None


def _build_rule_creation(rule: PangolinRule) -> WriteStep:
    body = {
        "action": rule.action,
        "match": rule.match,
        "value": rule.value,
        "priority": rule.priority,
        "enabled": rule.enabled,
    }
    return WriteStep("PUT", "/rule", "createResourceRule", body)
