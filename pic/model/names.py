"""Makes the names and labels of our objects legal in Kubernetes, and normalises host names.

See https://kubernetes.io/docs/concepts/overview/working-with-objects/names/ for the rules.
"""

import hashlib
import ipaddress
import re
from functools import lru_cache
from uuid import NAMESPACE_URL, uuid5

lazy import idna
lazy from idna import uts46data  # noqa: F401 - for `lazy_imports`: idna imports it at the first use
lazy from publicsuffixlist import PublicSuffixList

from pic.core.text import describe_unfilled, make_visible

STACK_LABEL = "pic.ingress.k8s.io/stack"
# Stacks with the same name have different ids. Objects of the first release, before 0.1.0, do not
# have this label.
STACK_ID_LABEL = "pic.ingress.k8s.io/stack-id"
BUCKET_LABEL = "pic.ingress.k8s.io/bucket"
# These label the status that a watcher publishes, and the approvals that it is given. The value of
# each label is the stack's name.
STATUS_LABEL = "pic.ingress.k8s.io/status"
APPROVAL_LABEL = "pic.ingress.k8s.io/approval"
WATCHER_LABEL = "pic.ingress.k8s.io/watcher"
BUCKET_TYPE = "kubernetes:core/v1:ConfigMap"
UID_LABEL = "pic.ingress.k8s.io/uid"
NAME_LABEL = "pic.ingress.k8s.io/name"
# The kind of the source that the other labels name; absent for an Ingress.
KIND_LABEL = "pic.ingress.k8s.io/kind"
NAMESPACE_LABEL = "pic.ingress.k8s.io/namespace"
# Counts the edits by hand of an object that a component has undone.
REPAIRS_ANNOTATION = "pic.ingress.k8s.io/repairs"
# The annotations that ask for DNS records, and the one in which pic lists those that it has made.
DNS_PREFIX = "pihole.io/"
DNS_REGISTER = f"{DNS_PREFIX}register"
DNS_MANAGED_HOSTS = f"{DNS_PREFIX}managed-hosts"
# The field manager under which pic writes the address of an Ingress.
STATUS_MANAGER = "pic-status"
# The labels that the Go controller sets as well. pic recognises the objects to adopt by them.
SEED_LABELS = (UID_LABEL, NAME_LABEL, NAMESPACE_LABEL)

INGRESS = "Ingress"
HTTP_ROUTE = "HTTPRoute"
GATEWAY = "Gateway"
# A Service asks for public ports, where the other kinds ask for hosts.
SERVICE = "Service"
# The end of the name that a review of files gives the Service which a Gateway will get.
ASSUMED_SERVICE = "-assumed-service"
POD = "Pod"
GATEWAY_API = "gateway.networking.k8s.io"
# The kinds that ask for hosts. Kubernetes deletes our objects together with them.
SOURCE_KINDS = (INGRESS, HTTP_ROUTE)
# The kinds that ask for hosts or ports. Of the Services, only those that list public ports do.
ASKING_KINDS = (*SOURCE_KINDS, SERVICE)

LONGEST_NAME = 253
LONGEST_LABEL = 63
# Hexadecimal digits. The rest of a name tells Ingresses apart, and the hash their hosts.
HASH_LENGTH = 8

_OBJECT_NAME = re.compile(r"[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*")
_LABEL_NAME = re.compile(r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?")
_PORT_LIST = re.compile(
    r"(?ai)(pangolin|pic)\.(ingress\.)?((k8s|kubernetes)\.)?io/(tcp|udp)[-_.]?ports?"
)
_LABEL_VALUE = re.compile(r"([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?")


def is_object_name(text: str) -> bool:
    """Say whether a text is a DNS subdomain, as the names of most kinds have to be."""
    return len(text) <= LONGEST_NAME and bool(_OBJECT_NAME.fullmatch(text))


def is_label_name(text: str) -> bool:
    """Say whether a text is a DNS label, as the names of namespaces and Services have to be."""
    return bool(_LABEL_NAME.fullmatch(text))


def make_object_name(namespace: str, ingress: str, host: str) -> str:
    """Return `pic-<namespace>-<ingress>-<hash>`; a long Ingress name is cut, but not the hash.

    The hash covers the host too, so each host of an Ingress has an object of its own.
    """
    tail = "-" + _hash_text(f"{namespace}/{ingress}/{host}")
    head = f"pic-{namespace}-{ingress}"
    # A name may not have `.-` in it, which the cut could cause.
    return head[: LONGEST_NAME - len(tail)].rstrip(".-") + tail


def make_label_value(text: str) -> str:
    """Return the text itself if it is a legal label value, else a prefix and a hash of it."""
    # The hash keeps two long texts apart that begin with the same characters.
    if _LABEL_VALUE.fullmatch(text):
        return text
    prefix = re.sub(r"[^-A-Za-z0-9_.]", "-", text)[: LONGEST_LABEL - HASH_LENGTH - 1]
    return f"{prefix.strip('-_.') or 'x'}-{_hash_text(text)}"


# For namespaces and the stack, whose few values repeat in the labels of all objects.
_make_cached_label_value = lru_cache(maxsize=256)(make_label_value)


def make_labels(
    stack: str, namespace: str, ingress: str, uid: str, stack_id: str = ""
) -> dict[str, str]:
    """Return the labels of an object that pic makes, which name its stack and its Ingress.

    `ingress` and `uid` are the name and uid of the object that asks for the host. The label with
    the stack's id is left out if the stack has none.
    """
    return {
        NAME_LABEL: make_label_value(ingress),
        NAMESPACE_LABEL: _make_cached_label_value(namespace),
        STACK_LABEL: _make_cached_label_value(stack),
        **({STACK_ID_LABEL: stack_id} if stack_id else {}),
        UID_LABEL: make_label_value(uid),
    }


def get_api_version(kind: str) -> str:
    """Return the apiVersion of an Ingress, an HTTPRoute, a Gateway, a Service or a Pod."""
    if kind in (SERVICE, POD):
        return "v1"
    return "networking.k8s.io/v1" if kind == INGRESS else f"{GATEWAY_API}/v1"


def make_source_key(kind: str, namespace: str, name: str) -> tuple[str, str]:
    """Return the key of an object that asks for hosts or ports, unique across kinds.

    The Ingress shop/web has `("shop", "web")`, and the HTTPRoute has `("shop", "HTTPRoute/web")`.
    """
    if kind == INGRESS:
        return namespace, name
    return namespace, f"{kind}/{name}"


def is_port_list(key: object) -> bool:
    """Say whether a key is the annotation `tcp-ports` or `udp-ports`, or a misspelling of one."""
    return isinstance(key, str) and _PORT_LIST.fullmatch(key) is not None


def make_register_name(stack: str, bucket: str) -> str:
    """Return the name of the ConfigMap of a bucket: `pic-<stack>-<bucket>`.

    A bucket is one part of the register, in which a stack remembers its hosts.

    Args:
        stack: The name of the stack, or the value of its label.
        bucket: A hexadecimal digit.
    """
    return make_stack_object_name(stack, bucket)


def make_stack_object_name(stack: str, part: str) -> str:
    """Return the name of a stack's own object, such as a ConfigMap: `pic-<stack>-<part>`.

    A stack name that is not legal in Kubernetes is replaced by its hash, and a long one is cut.
    """
    tail = f"-{part}"
    legal = stack if is_object_name(stack) else _hash_text(stack)
    return f"pic-{legal}"[: LONGEST_NAME - len(tail)].rstrip(".-") + tail


def derive_uid(kind: str, namespace: str, name: str) -> str:
    """Return a stable uid for an object of a manifest file, which has none yet."""
    return str(uuid5(NAMESPACE_URL, f"{kind}/{namespace}/{name}"))


def _hash_text(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()[:HASH_LENGTH]


def make_bucket_name(digit: str) -> str:
    """Return the name in Pulumi of the register's ConfigMap with a hexadecimal digit."""
    return f"register-{digit}"


# Every spelling of a host has one normal form, so that equal hosts compare equal as text.

# RFC 1123: letters, digits and hyphens, with no hyphen at either end of a label. RFC 1035: at most
# 63 characters for each label, and 253 for the whole name as text.
_HOST_SYNTAX = re.compile(
    r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*"
)
_HOST_CHARACTER = re.compile(r"[a-z0-9.-]")


class UnusableHostError(ValueError):
    """Reports a host that cannot be used; the text says why."""


@lru_cache(maxsize=65536)
def normalise_host(text: str) -> str:
    """Return the normal form of a host: lower case, no trailing dot, IDNA A-labels.

    Follows IDNA 2008 with the non-transitional mapping of UTS 46. Single labels pass.

    Raises:
        UnusableHostError: The text is not a host name.
    """
    # Text beyond ASCII is lower-cased by UTS 46, whose mapping differs from Python's lower(). A
    # label that begins with xn-- goes through IDNA too, because it may encode what IDNA forbids.
    host = text.lower() if text.isascii() else text
    if not host.isascii() or "xn--" in host:
        host = _encode_idna(host)
    host = host.removesuffix(".")
    if problem := _find_host_problem(host):
        # A template variable that nobody has filled in is the likelier cause, so it is named first.
        # It may contain a colon, for example, which would otherwise be reported.
        raise UnusableHostError(describe_unfilled(text) or problem)
    return host


def normalise_or_keep(host: str) -> str:
    """Return the normal form of a host, like `normalise_host`, but never raise.

    Text that is not a host name is returned as it is written, cut to 253 characters.
    """
    try:
        return normalise_host(host)
    except UnusableHostError:
        return host[:253]


def normalise_public_host(text: str) -> str:
    """Return the normal form of a host that can be public, which needs at least two labels.

    Raises:
        UnusableHostError: The text is not a host name, or a single label.
    """
    if text.startswith("*."):
        raise UnusableHostError(
            "wildcards are not supported, because they need Pangolin's licence. Name each host"
        )
    host = normalise_host(text)
    if "." not in host:
        raise UnusableHostError("a public host needs a domain, and this name has no dot")
    return host


def _encode_idna(host: str) -> str:
    """Return a host in IDNA's ASCII form: `bücher.example` becomes `xn--bcher-kva.example`.

    Raises:
        UnusableHostError: IDNA does not allow the name.
    """
    try:
        return idna.encode(host, uts46=True, transitional=False, std3_rules=True).decode("ascii")
    except idna.IDNAError as error:
        problem = (
            describe_unfilled(host)
            or _find_host_problem(host)
            or f"it is not a valid IDNA name: {error}"
        )
        raise UnusableHostError(problem) from error


def _find_host_problem(host: str) -> str:
    """Return the problem with a lower-case ASCII host; an empty string if it is valid."""
    has_host_syntax = _HOST_SYNTAX.fullmatch(host) is not None
    if has_host_syntax and len(host) <= 253 and not host[-1].isdigit():
        return ""  # Takes almost every host past the slow check for an address.
    # The first match is reported, so the likely cause comes before its consequences: an IPv6
    # address also contains a colon.
    if "*" in host:
        return "wildcards are not supported"
    if _is_address(host):
        return "it is an IP address, not a host name"
    if ":" in host:
        return _describe_colon(host)
    if len(host) > 253:
        return "it is longer than 253 characters"
    return "" if has_host_syntax else _describe_syntax_problem(host)


def _describe_colon(host: str) -> str:
    if scheme := re.match(r"[a-z]{1,10}://", host):
        return f"it is a URL; write only the host name, without {scheme[0]}"
    return "it contains a colon; write it without a port"


def _is_address(host: str) -> bool:
    """Say whether a host is an IP address, or a name that browsers would take for one."""
    try:
        ipaddress.ip_address(host.strip("[]"))
    except ValueError:
        # Browsers take a name for an IPv4 address if its last label has only digits (WHATWG URL).
        return "." in host and host.rpartition(".")[2].isdigit()
    return True


def _describe_syntax_problem(host: str) -> str:
    """Return why a host does not match `_HOST_SYNTAX`: a bad label, or else a bad character.

    A label here is a part of the name between dots.
    """
    for label in host.split("."):
        if not label:
            return "it contains an empty label"
        if len(label) > 63:
            return f"the label {label[:20]}… is longer than 63 characters"
        # DNS allows an underscore in a name, but RFC 1123 does not allow it in a host name.
        if "_" in label:
            return "it contains an underscore"
        if label.startswith("-") or label.endswith("-"):
            return f"the label {label} begins or ends with a hyphen"
    wrong = next(char for char in host if not _HOST_CHARACTER.fullmatch(char))
    # Some characters look like others, such as a dot.
    code_point = "" if wrong.isascii() and wrong.isprintable() else f" (U+{ord(wrong):04X})"
    return f"it contains '{make_visible(wrong)}'{code_point}, which host names do not allow"


def find_longest_domain(host: str, domains: tuple[str, ...]) -> str | None:
    """Return the longest of `domains` that the host is or is below; None if no domain fits."""
    suffix = host
    while suffix and suffix not in domains:
        suffix = suffix.partition(".")[2]
    return suffix or None


def is_under(host: str, domain: str) -> bool:
    """Say whether the host is the domain or below it."""
    return host == domain or host.endswith(f".{domain}")


@lru_cache(maxsize=65536)
def find_registrable_domain(host: str) -> str:
    """Return the public suffix of the host and one more label, by the Public Suffix List.

    The private section of the list counts as well. A host that is itself a public suffix is
    returned whole, since nothing shorter can be registered.
    """
    return _load_public_suffixes().privatesuffix(host) or host


@lru_cache(maxsize=1)
def _load_public_suffixes() -> PublicSuffixList:
    """Return the Public Suffix List, which says that `co.uk` is a suffix, for example."""
    # The list is parsed only if a host needs it: one below a verified domain does not.
    return PublicSuffixList()


def strip_domain(host: str, domain: str) -> str | None:
    """Return the subdomain that precedes the domain in the host; None for the domain itself."""
    return None if host == domain else host.removesuffix(f".{domain}")
