"""Finds the Secrets that sources name for their credentials, and the version of each Secret.

By that version, pic notices a new value without storing it.
"""

from collections.abc import Iterator, Mapping

from pic.core import wording
from pic.model.access_control.access import Access
from pic.model.access_control.secrets import KEYS, LABEL, Secret, Stamp
from pic.model.ingress import Ingress
from pic.model.names import STACK_ID_LABEL
from pic.model.notices import Problem, Reason
from pic.model.register import hash_source
from pic.model.snapshot import Snapshot
from pic.model.troubles import Cause
from pic.planning.notice_log import NoticeLog
from pic.planning.sources import annotations, selection
from pic.planning.sources.keys import PREFIX, SECRET_REFS
from pic.settings.parse import Settings

type Secrets = Mapping[tuple[str, str], Secret]
_CREDENTIAL_ANNOTATIONS = frozenset(f"{PREFIX}{name}" for name in SECRET_REFS.values())


def list_needed_secrets(snapshot: Snapshot, settings: Settings) -> tuple[tuple[str, str], ...]:
    """Return namespace and name of each Secret that a source names for a credential, sorted.

    A credential that someone else has changed needs its Secret too, even if its source is gone.
    The run has to read these Secrets. There are none without `pic:readSecrets`, or if the target
    cannot set credentials (`schema.access`).
    """
    if not (settings.read_secrets and snapshot.schema.access):
        return ()
    found = set()
    for source in _select_sources(snapshot, settings):
        options = annotations.read(source.annotations, namespace=source.namespace)
        # The first two fields of a stamp are the Secret's namespace and name.
        found |= {Stamp.of(name)[:2] for name in options.access.credentials.values()}
    return tuple(sorted(found.union(_list_overwritten_secrets(snapshot))))


def _list_overwritten_secrets(snapshot: Snapshot) -> Iterator[tuple[str, str]]:
    """Yield the Secret of each credential that no longer has the id which pic has written."""
    for writes in snapshot.writes.values():
        for live in snapshot.live if writes.credential_ids else ():
            written = writes.credential_ids.get(live.pangolin_id, {})
            for credential, stamp in live.spec.access.credentials.items():
                if (
                    credential in written
                    and live.credential_ids.get(credential) != written[credential]
                ):
                    yield Stamp.of(stamp)[:2]


def _select_sources(snapshot: Snapshot, settings: Settings) -> Iterator[Ingress]:
    """Yield the sources and Gateways whose Secrets a run may need. A source may occur twice.

    A source must name a Secret, and be selected or opt in behind a controller. A route, or the
    owner of a live host, counts too unless `enabled` is false. All Gateways count, but not
    ListenerSets, which are the items of `snapshot.gateways` with a `parent`.
    """
    with_credentials = [
        source
        for source in snapshot.ingresses
        if not _CREDENTIAL_ANNOTATIONS.isdisjoint(source.annotations)
    ]
    exposed, _ = selection.select_ingresses(
        with_credentials, snapshot.classes, settings, NoticeLog()
    )
    for selected in exposed:
        yield selected.ingress
    # An Ingress that has lost its class can still give a password to the host that it had.
    our_live_hosts = [
        live for live in snapshot.live if live.labels.get(STACK_ID_LABEL) == settings.stack_id
    ]
    owners = {owner.about for live in our_live_hosts for owner in live.sources}
    # A live host names only the oldest of its Ingresses, and the register has the others.
    registers = (snapshot.registers or {}).values()
    recorded = {
        key
        for register in registers
        for live in our_live_hosts
        if with_credentials and live.host in register.hosts
        for key in register.hosts[live.host].recorded_sources
    }
    for source in with_credentials:
        has_host = source.about in owners or hash_source(source.about) in recorded
        opts_in = selection.find_controller(source, settings) and selection.opts_in(source)
        if opts_in or ((source.route or has_host) and not selection.opts_out(source)):
            yield source
    yield from (gateway.source for gateway in snapshot.gateways if not gateway.parent)


def make_stamp(credential: str, name: str, secrets: Secrets, before: Access) -> str:
    """Return the stamp of a credential: the text that names its Secret and that Secret's version.

    A Secret that the run has not read counts as unchanged, so the credential keeps its stamp from
    `before`. If that stamp is of another Secret, or there is none, the result is just `name`.

    Args:
        credential: `password`, `pincode` or `basic_auth`.
        name: Namespace and name of its Secret.
        secrets: The Secrets that the run has read, by namespace and name.
        before: The access that pic has set so far.
    """
    wanted = Stamp.of(name)
    secret = secrets.get(wanted[:2])
    if secret and secret.uid:
        return str(Stamp(wanted.namespace, wanted.name, secret.uid, secret.version))
    previous_stamp = before.credentials.get(credential, name)
    return previous_stamp if Stamp.of(previous_stamp).secret == wanted.secret else name


def check_secret(
    credential: str, name: str, secrets: Secrets, settings: Settings
) -> Problem | None:
    """Return why a Secret cannot be used for a credential; None if it can, or if it was not read.

    `credential` is `password`, `pincode` or `basic_auth`, and `name` is the Secret's
    `namespace/name`. Without `pic:readSecrets`, no Secret can be used.
    """
    key = f"{PREFIX}{SECRET_REFS[credential]}"
    secret = secrets.get(Stamp.of(name)[:2], Secret())
    if not settings.read_secrets:
        advice = (
            f"The platform team has to set {wording.name_setting('readSecrets')} to true. The"
            f" Secret must also exist, with the label {LABEL}=true and a value for"
            f" {' and '.join(KEYS[credential])}"
        )
        secret = Secret(problem=f"pic does not read the Secret {name}", advice=advice)
    if not (why := secret.get_obstacle(credential)):
        return None
    facts = () if secret.is_unread else (f"{key}={Stamp.of(name).secret}",)
    reason = Reason.SECRET_UNUSABLE
    cause = Cause(reason, f"{key}: {why}", secret.advice, facts=facts, is_unread=secret.is_unread)
    return Problem(reason, str(cause), annotation=key, typed_cause=cause)


def check_invisible_characters(access: Access, secrets: Secrets, host: str) -> Iterator[Problem]:
    """Yield a warning for each credential whose value has an invisible character."""
    for credential, name in access.credentials.items():
        # The first two fields of a stamp are the Secret's namespace and name.
        secret = secrets.get(Stamp.of(name)[:2])
        if secret and credential in secret.warnings:
            yield Problem(Reason.INVISIBLE_CHARACTER, secret.warnings[credential], host)
