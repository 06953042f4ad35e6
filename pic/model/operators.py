"""Knows the Pangolin operators: how they are recognised, their limits, kinds and CRD. No I/O."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from pic.core import wording

# Every known operator sets it on each PangolinResource.
FINALIZER = "resource.pangolin.io/finalizer"
DEPLOYMENT_LABEL = "app.kubernetes.io/name=pangolin-operator"
# The failure was observed. Its first version follows from Pangolin's source, which since then
# rejects the query with which the operators list the resources.
FAILURE = (
    "The operators of stefb69 and niki-on-github failed on Pangolin 1.22.0, and probably do from"
    " 1.20 on (bovf's was not tested). A host can stay public although you add a login or a block"
)


@dataclass(frozen=True, slots=True)
class KnownOperator:
    """An operator that manages PangolinResources.

    Attributes:
        name: The name of its repository, whose owner its images usually bear.
        limits: What it cannot do, beside what all of them cannot do.
    """

    name: str
    limits: tuple[str, ...] = ()


_COMMON_LIMITS = (
    "it leaves the route of a deleted object in Pangolin",
    "even in an older Pangolin it finds at most 20 resources",
)
_CURRENT_CRD_LIMITS = (
    "it does not send paths to Pangolin",
    "it does not remove targets from Pangolin",
)
_OLDER_CRD_LIMITS = (
    "it has one target for each host",
    "it supports neither a login nor a block",
    "it uses the wrong domain unless domainId is set",
)
_KEY_LEAK = "it writes its root key of Pangolin to its log: use another image"

STEFB69 = KnownOperator("stefb69/pangolin-operator", (*_COMMON_LIMITS, *_CURRENT_CRD_LIMITS))
NIKI = KnownOperator(
    "niki-on-github/pangolin-operator", (*_COMMON_LIMITS, *_CURRENT_CRD_LIMITS, _KEY_LEAK)
)
BOVF = KnownOperator("bovf/pangolin-operator", (*_COMMON_LIMITS, *_OLDER_CRD_LIMITS))
OPERATORS = (STEFB69, NIKI, BOVF)


def advise_integration_api() -> str:
    """Return the step from an operator to the Integration API, as a clause."""
    return f"use Pangolin's Integration API, with pangolin-api in {wording.name_setting('targets')}"


def advise_way_out() -> str:
    """Return the advice that follows `FAILURE`."""
    help_command = wording.format_command("help")
    return (
        f"Instead, {advise_integration_api()} ({help_command} pangolin-api). If the stack has hosts"
        f" already, see {help_command} operator#from-the-operator-to-the-integration-api"
    )


def describe_unverified(protection: str) -> str:
    """Return why a `login` or a `block` that pic asks an operator for may not be in force."""
    return (
        f"pic cannot verify the {protection} through an operator. With Pangolin 1.20 or newer, a"
        f" {protection} that is added to an existing host may not arrive, although the operator"
        " reports the host as ready"
    )


def format_api_hint(pangolin_org: str | None) -> str:
    """Return a hint to append to the error about a missing tunnel; empty if none applies.

    A user who has set the Pangolin organisation may have meant the Integration API, not an
    operator.
    """
    return f". Or {advise_integration_api()}" if pangolin_org else ""


def identify_by_image(image: str) -> KnownOperator | None:
    """Return the operator of a container image; None if the name of the image does not tell."""
    for operator in OPERATORS:
        repository_owner = operator.name.partition("/")[0]
        if repository_owner in image:
            return operator
    return None


def identify_by_crd(*, single_target: bool) -> KnownOperator:
    """Return the operator that the installed CRD suggests. bovf's has one target for a host."""
    return BOVF if single_target else STEFB69


def describe_finalizers(finalizers: tuple[str, ...]) -> Iterator[str]:
    """Yield finalizers, each with its owner if pic knows it."""
    for finalizer in finalizers:
        owner = " of the Pangolin operator" if finalizer == FINALIZER else ""
        yield f"{finalizer}{owner}"


@dataclass(frozen=True, slots=True)
class Tunnel:
    """A PangolinTunnel.

    Attributes:
        organization: The namespace and name of its PangolinOrganization; None if it names none.
        status: `status.status`, such as `Ready`; empty before the operator has written it.
    """

    namespace: str
    name: str
    organization: tuple[str, str] | None = None
    status: str = ""


@dataclass(frozen=True, slots=True)
class Organization:
    """A PangolinOrganization.

    Attributes:
        verified: The base domains that its status calls verified.
        exact: Those of them that cover only themselves, and no host below.
        domain_ids: The id of each of them in Pangolin, as far as the status has one.
    """

    namespace: str
    name: str
    verified: tuple[str, ...] = ()
    domain_ids: Mapping[str, str] = frozendict()
    exact: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Schema:
    """The capabilities of the hosts' target: the installed CRD of PangolinResource, or Pangolin.

    The API server drops fields that the CRD does not have, so planning must know them.

    Attributes:
        single_target: It has `spec.target` and not the list `spec.targets`.
        subdomain_optional: `subdomain` is optional, so that a base domain can be a host itself.
        tunnel_namespace: It has `spec.tunnelRef.namespace`.
        protection: It has `sso` and `blockAccess` in `spec.httpConfig`.
        domain_id: It has `domainId` there.
        access: It supports access as code, as only Pangolin itself does.
        h2c: It forwards HTTP/2 without TLS.
        routes_by_path: It is known to route by path, which an operator may ignore.
        namespaced: Its hosts and tunnels are objects in namespaces, and can have owner references.
        partial_list: Its list of hosts leaves out their paths and some of their protection. So pic
            reads hosts one by one, and the register keeps a hash of their backends.
    """

    # The defaults are those of the current CRD.
    single_target: bool = False
    subdomain_optional: bool = False
    tunnel_namespace: bool = True
    protection: bool = True
    domain_id: bool = True
    access: bool = False
    h2c: bool = False
    routes_by_path: bool = False
    namespaced: bool = True
    partial_list: bool = False


CURRENT_CRD = Schema()
