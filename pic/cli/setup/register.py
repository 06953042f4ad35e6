"""Chooses the namespace of the register, and checks that the cluster has it."""

from pic.cluster.listing import CORE, StatusError, Transport
from pic.core.errors import ClusterError
from pic.core.json_values import mapping, sequence
from pic.report.findings import Finding, failed, passed, skipped
from pic.settings.parse import Settings
from pic.targets.base.setup import Ask, setting

NAME = "register"
# Every cluster has it, and who may write there controls the cluster anyway.
DEFAULT = "kube-system"
QUESTION = """pic records which namespace owns which host in ConfigMaps, called the register.
Only the platform team should be able to write them.
Namespace for the register: """


def choose(settings: Settings, ask: Ask, *, is_asked: bool = False) -> str:
    """Return the namespace for a stack that names none, nor one of tunnels; empty if it is open."""
    if settings.capabilities.objects and not is_asked:
        # It follows the tunnels, once their namespace is known.
        return setting(ask, QUESTION, "registerNamespace")
    return setting(ask, f"{QUESTION}[{DEFAULT}] ", "registerNamespace") or DEFAULT


def examine(transport: Transport, namespace: str, stack: str | None) -> Finding:
    """Say whether the namespace exists. A review of permissions passes also if it does not.

    Raises:
        ClusterError: The cluster does not answer.
    """
    try:
        found = _read(transport, namespace)
    except StatusError as error:
        if error.status != 403:
            raise ClusterError(f"cannot read namespace {namespace}: {error}") from error
        return skipped(NAME, f"pic is not allowed to check whether namespace {namespace} exists")
    init = f"pic init --stack {stack}" if stack else "pic init"
    other = f"{init} --register-namespace NAMESPACE"
    subject = f"namespace {namespace}, which should hold the register,"
    if found is None:
        remedy = f"run kubectl create namespace {namespace}, or choose another with {other}"
        return failed(NAME, f"{subject} does not exist", remedy)
    if mapping(mapping(found, "namespace").get("metadata"), "metadata").get("deletionTimestamp"):
        remedy = f"create the namespace again afterwards, or choose another with {other}"
        return failed(NAME, f"{subject} is being deleted", remedy)
    return passed(NAME, f"namespace {namespace} exists")


def _read(transport: Transport, namespace: str) -> object:
    try:
        return transport.get(f"{CORE}/namespaces/{namespace}")
    except StatusError as error:
        if error.status == 404:
            return None
        if error.status != 403:
            raise
    # The roles of pic may list namespaces, but get only kube-system.
    listed = transport.get(f"{CORE}/namespaces?fieldSelector=metadata.name%3D{namespace}")
    return next(iter(sequence(mapping(listed, "namespaces").get("items"), "items")), None)
