"""Defines what a plan tells users: notices, what became of each source, and what a guard holds.

A notice never stops a run. It appears in the plan and in the log, and a warning also becomes an
Event of its Ingress (docs/notices.md).
"""

import hashlib
import json
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from enum import StrEnum

from pic.core.frozen import frozen
from pic.model.names import INGRESS, source_key


class Level(StrEnum):
    """The two types of a Kubernetes Event."""

    NORMAL = "Normal"
    WARNING = "Warning"


class Reason(StrEnum):
    """Every reason that a notice can have; also the reason of its Event."""

    # Alerts and scripts use these names, so they never change. The form is that of Kubernetes.
    ACCESS_NOT_MANAGED = "AccessNotManaged"
    ACKNOWLEDGEMENT_UNUSED = "AcknowledgementUnused"
    ANNOTATION_CONFLICT = "AnnotationConflict"
    ANNOTATION_NOT_TEXT = "AnnotationNotText"
    APEX_UNSUPPORTED = "ApexUnsupported"
    API_HOST_PUBLISHED = "ApiHostPublished"
    APP_PROTOCOL_IGNORED = "AppProtocolIgnored"
    BACKEND_INVALID = "BackendInvalid"
    BACKEND_NOT_FOUND = "BackendNotFound"
    BEING_DELETED = "BeingDeleted"
    BLOCK_ACCESS = "BlockAccess"
    CANARY_IGNORED = "CanaryIgnored"
    DOMAIN_NOT_VERIFIED = "DomainNotVerified"
    DUPLICATE_KEY = "DuplicateKey"
    DUPLICATE_PATH = "DuplicatePath"
    EDITED_BY_HAND = "EditedByHand"
    EMPTY_HOST = "EmptyHost"
    EXTERNAL_NAME_REFUSED = "ExternalNameRefused"
    FILES_EXCLUDED = "FilesExcluded"
    FILE_SKIPPED = "FileSkipped"
    FOREIGN_ANNOTATION = "ForeignAnnotation"
    FOREIGN_PROTECTION = "ForeignProtection"
    HELD = "Held"
    HELD_BY_FINALIZER = "HeldByFinalizer"
    HOST_CONFLICT = "HostConflict"
    CREATED_TWICE = "CreatedTwice"
    HOST_FAILED = "HostFailed"
    HOST_NOT_ALLOWED = "HostNotAllowed"
    INVALID_ANNOTATION = "InvalidAnnotation"
    INVALID_HOST = "InvalidHost"
    INVALID_OBJECT = "InvalidObject"
    INVALID_PATH = "InvalidPath"
    INVALID_TARGET_IP = "InvalidTargetIP"
    IPV6_UNSUPPORTED = "IPv6Unsupported"
    LABELS_REPAIRED = "LabelsRepaired"
    LEFT_BEHIND = "LeftBehind"
    LEFT_OUTSIDE = "LeftOutside"
    MISSPELT_OBJECT = "MisspeltObject"
    NAMESPACE_ASSUMED = "NamespaceAssumed"
    NAMESPACE_NOT_FOUND = "NamespaceNotFound"
    NOT_IN_FILES = "NotInFiles"
    NOT_RENDERED = "NotRendered"
    NO_HOSTS = "NoHosts"
    NO_LONGER_OURS = "NoLongerOurs"
    NO_PATHS = "NoPaths"
    NO_RULES = "NoRules"
    OBJECT_IGNORED = "ObjectIgnored"
    ORGANIZATION_NOT_FOUND = "OrganizationNotFound"
    PATHS_MAY_MIX = "PathsMayMix"
    PATH_KEY_COLLISION = "PathKeyCollision"
    PATH_PATTERN = "PathPattern"
    PATH_TOO_LONG = "PathTooLong"
    PIHOLE_UNREADABLE = "PiholeUnreadable"
    POLICIES_UNREAD = "PoliciesUnread"
    PORT_NOT_ALLOWED = "PortNotAllowed"
    PROTECTION_UNSUPPORTED = "ProtectionUnsupported"
    RECORD_CONFLICT = "RecordConflict"
    RECORD_EXISTS = "RecordExists"
    RECORD_LEFT = "RecordLeft"
    RECORD_LINE_EDITED = "RecordLineEdited"
    RECORD_SHADOWED = "RecordShadowed"
    RECORD_TAKEN_OVER = "RecordTakenOver"
    RECORDS_LOST = "RecordsLost"
    REF_NOT_PERMITTED = "RefNotPermitted"
    REGISTER_BEGUN = "RegisterBegun"
    REGISTER_FULL = "RegisterFull"
    REGISTER_MISSING = "RegisterMissing"
    REGISTER_STALE = "RegisterStale"
    RESOURCE_BACKEND = "ResourceBackend"
    RESOURCE_TAKEN_OVER = "ResourceTakenOver"
    ROUTE_NOT_ATTACHED = "RouteNotAttached"
    ROUTE_UNSUPPORTED = "RouteUnsupported"
    SCHEME_GUESS = "SchemeGuess"
    SECRET_UNREAD = "SecretUnread"  # noqa: S105 - a word
    SECRET_UNUSABLE = "SecretUnusable"  # noqa: S105 - a word
    SETTING_DIFFERS = "SettingDiffers"
    SINGLE_TARGET_ONLY = "SingleTargetOnly"
    SOLVER_IGNORED = "SolverIgnored"
    SOURCES_DIFFER = "SourcesDiffer"
    STACK_ID_MISSING = "StackIdMissing"
    TARGET_CANNOT = "TargetCannot"
    TOO_MANY_HOSTS = "TooManyHosts"
    TUNNEL_NOT_FOUND = "TunnelNotFound"
    TUNNEL_NOT_READY = "TunnelNotReady"
    UNKNOWN_ANNOTATION = "UnknownAnnotation"
    UNSUPPORTED_PROTOCOL = "UnsupportedProtocol"
    UNTRACKED_ORPHAN = "UntrackedOrphan"


# Notices for these reasons need no action, unless one is urgent. All others are warnings.
NORMAL = frozenset(
    {
        Reason.APP_PROTOCOL_IGNORED,
        Reason.BEING_DELETED,
        Reason.BLOCK_ACCESS,
        Reason.CANARY_IGNORED,
        Reason.FILES_EXCLUDED,
        Reason.FOREIGN_ANNOTATION,
        Reason.HELD_BY_FINALIZER,
        Reason.LABELS_REPAIRED,
        Reason.NAMESPACE_ASSUMED,
        Reason.NOT_IN_FILES,
        Reason.OBJECT_IGNORED,
        Reason.PATH_PATTERN,
        Reason.POLICIES_UNREAD,
        Reason.RECORD_EXISTS,
        Reason.RECORD_TAKEN_OVER,
        Reason.REGISTER_BEGUN,
        Reason.RESOURCE_TAKEN_OVER,
        Reason.SCHEME_GUESS,
        Reason.SECRET_UNREAD,
        Reason.SOLVER_IGNORED,
        Reason.TUNNEL_NOT_READY,
    }
)


# How many hosts of an Ingress a line of text names. JSON names all of them.
MOST_HOSTS = 5


@dataclass(frozen=True, slots=True, order=True)
class Ref:
    """The name of an object; `namespace` is empty for an object that has none."""

    kind: str
    namespace: str
    name: str

    def __str__(self) -> str:
        return f"{self.namespace}/{self.name}" if self.namespace else self.name

    @property
    def key(self) -> tuple[str, str]:
        """Its key among the sources of hosts."""
        return source_key(self.kind, self.namespace, self.name)

    @property
    def title(self) -> str:
        """Kind, namespace and name, such as `Ingress apps/web`."""
        return f"{self.kind} {self}"

    @property
    def short(self) -> str:
        """The same where a reader expects an Ingress: only another kind is named."""
        return str(self) if self.kind == INGRESS else self.title


@frozen
class Notice:
    """One thing that users should know about an object.

    Attributes:
        about: The object.
        host: The host that it is about; None where it is about the whole object.
        annotation: The annotation that cannot be used; empty where none is to blame.
        urgent: Whether it is a warning although its reason usually needs no action.
        hosts: For a notice about a whole Ingress: the hosts of its rules, as written.
    """

    reason: Reason
    about: Ref
    message: str
    host: str | None = None
    # Only the log shows it, so two notices that differ in nothing else are equal.
    annotation: str = field(default="", compare=False)
    urgent: bool = False
    hosts: tuple[str, ...] = field(default=(), compare=False)

    @property
    def text(self) -> str:
        """The message with the host or the hosts that it is about, unless it names them already."""
        if self.host:
            known = self.host in self.message or self.host in self.about.name
            return self.message if known else f"{self.host}: {self.message}"
        missing = [host for host in self.hosts if host not in self.message]
        if not missing:
            return self.message
        shown = ", ".join(missing[:MOST_HOSTS])
        rest = f" and {len(missing) - MOST_HOSTS} more" if len(missing) > MOST_HOSTS else ""
        return f"{self.message} (its hosts: {shown}{rest})"

    @property
    def level(self) -> Level:
        """Normal or Warning, which the reason decides unless the notice is urgent."""
        return Level.WARNING if self.urgent or self.reason not in NORMAL else Level.NORMAL

    @property
    def order(self) -> tuple[Ref, str, str, str]:
        """The sort key: object, host, reason and text."""
        return self.about, self.host or "", self.reason, self.message


# A plan accounts for every Ingress that was read, so that none of them is silently left out.


class Ending(StrEnum):
    """What became of an Ingress or of a host, in the order of a report.

    REFUSED: The plan has nothing for it, although pic looks after the Ingress.
    HELD: What is live stays as it is.
    EXPOSED: The plan exposes it.
    IGNORED: pic does not look after the Ingress.
    """

    REFUSED = "refused"
    HELD = "held"
    EXPOSED = "exposed"
    IGNORED = "ignored"


class Ignored(StrEnum):
    """Why pic does not look after an Ingress, where that is no notice."""

    OTHER_CLASS = "OtherClass"
    MISSPELT_CLASS = "MisspeltClass"
    NO_CLASS = "NoClass"
    OTHER_GATEWAY = "OtherGateway"
    REDIRECTS = "OnlyRedirects"
    DISABLED = "Disabled"
    NO_RECORDS = "NoRecordsRequested"


@frozen
class Stop:
    """The first rule that decided against something.

    Attributes:
        reason: A `Reason` of a notice, an `Ignored`, or a `Verdict` of the guard.
    """

    reason: str = ""
    message: str = ""


NO_STOP = Stop()


@frozen
class HostFate:
    """What became of one host that an Ingress asks for.

    Attributes:
        host: The public host; as written if it cannot become one, and empty for a rule without.
        stop: Why it is not exposed; empty if it is.
        is_kept: Whether it ends as HELD without waiting for an acknowledgement.
    """

    host: str
    ending: Ending
    stop: Stop = NO_STOP
    is_kept: bool = False


@frozen
class Source:
    """What became of one Ingress.

    Attributes:
        ending: That of its best host. An Ingress with one exposed host is exposed.
        stop: Why it, or the first of its other hosts, is not exposed; empty if all are.
        hosts: What became of each of its hosts.
        origin: The file and the line that it comes from; empty for one of the cluster.
    """

    about: Ref
    ending: Ending
    stop: Stop = NO_STOP
    hosts: tuple[HostFate, ...] = ()
    origin: str = ""


def best(endings: Iterable[Ending]) -> Ending:
    """Return what an Ingress ends as whose hosts have these endings."""
    order = (Ending.EXPOSED, Ending.HELD, Ending.REFUSED, Ending.IGNORED)
    return min(endings, key=order.index)


def counts(sources: Sequence[Source]) -> Mapping[Ending, int]:
    """Return how many Ingresses have each ending."""
    tally = Counter(source.ending for source in sources)
    return {ending: tally[ending] for ending in Ending}


# Digests of whole runs have 12 characters, so the length tells both apart.
DIGEST_LENGTH = 16


class Verdict(StrEnum):
    """Why a guard holds a change. The values are public: JSON and metrics contain them.

    WEAKENED: The host would lose its login or its access block.
    MOVED: The host would move to another namespace, or its tunnel to one in another namespace.
    REMOVED: The host would be removed, and pic has removed too many within the window.
    OUTSIDE: The host would be removed because pic:namespaces does not list its namespace any more.
    RETARGETED: The host would lead to another tunnel, address or port, together with many others.
    SHADOWING: A new host or record would take the name of a server that pic depends on.
    """

    WEAKENED = "weakened"
    MOVED = "moved"
    REMOVED = "removed"
    OUTSIDE = "outside"
    RETARGETED = "retargeted"
    SHADOWING = "shadowing"


@frozen
class Held:
    """One change that waits.

    Attributes:
        host: The public host, or the id of a DNS record, such as `app.example.com/A`.
        namespace: The namespace that has the host.
        old: What stays, as a report shows it, such as `team-a` or `sso`.
        new: What would come in its place; empty for nothing.
        reason: Why it is held, as a sentence without its end.
        digest: Acknowledges exactly this change.
    """

    host: str
    verdict: Verdict
    namespace: str
    old: str
    new: str
    reason: str
    digest: str


def digest_of(*parts: object) -> str:
    """Return the digest that names one change."""
    text = json.dumps(parts)
    return hashlib.sha256(text.encode()).hexdigest()[:DIGEST_LENGTH]


def acknowledging(held: Sequence[Held]) -> str:
    """Return the digest that lets everything through that is held; empty for nothing.

    For one change it is that of the change, so that it stays valid if another one is held later.
    """
    if len(held) == 1:
        return held[0].digest
    return digest_of_all(change.digest for change in held) if held else ""


def digest_of_all(digests: Iterable[str]) -> str:
    """Return the digest that acknowledges several changes at once."""
    return digest_of("all", *sorted(digests))
