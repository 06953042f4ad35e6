"""Chooses the namespace of the register, creates the usual one, and checks that it exists."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from pic.cli.setup import job_objects, job_steps
from pic.cluster import listing
from pic.cluster.listing import CORE, StatusError, Transport, read_register
from pic.cluster.review_access import is_allowed
from pic.core import wording
from pic.core.errors import ClusterError, SettingsError
from pic.core.json_values import as_list, as_map
from pic.core.pod_wording import USUAL_NAMESPACE
from pic.model.names import BUCKET_LABEL
from pic.report.findings import Finding, make_failure, make_pass, make_skip
from pic.settings.kinds import CONFIG_MAP, choose_register_namespace
from pic.settings.parse import Settings, Tenants, parse
from pic.settings.permissions import Permission
from pic.settings.stack_file import StackFile, list_stacks
from pic.snapshot.loose import get_maps, get_str
from pic.targets.base.setup import Ask, ask_for_setting

NAME = "register"
# Every cluster has it, and who may write there controls the cluster anyway.
DEFAULT = "kube-system"
QUESTION = """pic records which namespace owns which host in ConfigMaps, called the register.
Only the platform team should be able to write them. pic's own roles for
pipelines and pods need the namespace pic.
Namespace for the register: """
ELSEWHERE = """Other stacks have their registers in {}.
Stacks respect each other's hosts only if their registers share a namespace."""
BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"
_DEPLOYING_ACCOUNTS = ("pic-up", "pic-watch")


def choose_namespace(
    file: StackFile, transport: Transport, settings: Settings, ask: Ask | None
) -> str:
    """Return the namespace for a stack that names none. It suits a later schedule or watcher too.

    pic asks only about a namespace that a tenant may control. The usual one need not exist yet.

    Args:
        file: The stack's file, in a project that may have other stacks.
        transport: The connection to the cluster.
        settings: The settings of the stack.
        ask: Asks the user; None in a script.

    Raises:
        SettingsError: A script would have to answer a question.
    """
    # A bound stack without the setting has its register in the namespace of its tunnels.
    if settings.cluster_id and settings.tunnel_namespace:
        return settings.tunnel_namespace
    if shared := _find_shared_namespace(file, listing.read_cluster_id(transport, settings)):
        return shared
    namespace, doubt = _propose_namespace(transport, settings)
    if not doubt:
        return namespace
    if ask is None:
        remedy = "Name one in which only the platform team can write, as in --register-namespace"
        raise SettingsError([f"the register needs a namespace. {doubt} {remedy} {namespace}"])
    question = f"{doubt}\n{QUESTION}[{namespace}] "
    return ask_for_setting(ask, question, "registerNamespace") or namespace


def _propose_namespace(transport: Transport, settings: Settings) -> tuple[str, str]:
    """Return the best namespace, and a sentence on why a person must confirm it, if one must."""
    other = settings.tunnel_namespace or DEFAULT
    is_new = is_absent(transport, USUAL_NAMESPACE)
    if not _may_write(transport, USUAL_NAMESPACE) or (
        is_new and not _may_create_namespace(transport)
    ):
        return other, f"You may not write in the usual namespace, {USUAL_NAMESPACE}."
    if _may_write(transport, other) and _has_registers(transport, settings):
        return other, ""
    places = _fetch_register_namespaces(transport)
    # Any tenant can label a ConfigMap, so such a namespace is named, but is never the default.
    if places and USUAL_NAMESPACE not in places:
        return USUAL_NAMESPACE, ELSEWHERE.format(", ".join(places))
    if is_new or settings.tenants is Tenants.ONE or _has_accounts(transport):
        return USUAL_NAMESPACE, ""
    return USUAL_NAMESPACE, f"The namespace {USUAL_NAMESPACE} exists, and may belong to a tenant."


def _find_shared_namespace(file: StackFile, cluster_id: str) -> str:
    """Return the namespace that a project's other stacks of a cluster share; empty if none."""
    places = set()
    for name in list_stacks(file.root):
        try:
            other, _ = parse(StackFile(file.root, name).read_settings(), {})
        except SettingsError:
            # A broken stack must not stop a new one. `pic doctor` names it.
            continue
        if other.cluster_id == cluster_id:
            places.add(choose_register_namespace(other))
    places.discard("")
    return places.pop() if len(places) == 1 else ""


def create_usual_namespace(transport: Transport, namespace: str) -> Sequence[str]:
    """Create a missing namespace if it is the usual one, and say so. Another may be misspelt.

    Raises:
        ClusterError: The cluster refuses, or does not answer.
    """
    if not (
        namespace == USUAL_NAMESPACE
        and is_absent(transport, namespace)
        and _may_create_namespace(transport)
    ):
        return ()
    subject = job_objects.JobObject(job_objects.NAMESPACE, namespace, "", {})
    job_steps.apply_step(transport, job_steps.JobStep(job_steps.JobAction.CREATE, subject))
    return (f"created the namespace {namespace}, where pic records who owns which host",)


def _has_registers(transport: Transport, settings: Settings) -> bool:
    """Say whether other stacks may have their registers where pic puts one without its roles.

    Stacks respect each other's hosts only if their registers share a namespace.
    """
    other = settings.tunnel_namespace or DEFAULT
    found = read_register(transport, replace(settings, register_namespace=other))
    return found.get(CONFIG_MAP) != []


def _may_write(transport: Transport, namespace: str) -> bool:
    permission = Permission("", "configmaps", "create", "to write the register", namespace)
    return is_allowed(transport, permission)


def _may_create_namespace(transport: Transport) -> bool:
    return is_allowed(transport, Permission("", "namespaces", "create", "for the register"))


def _fetch_register_namespaces(transport: Transport) -> list[str]:
    """Return the namespaces that have a register; none if pic may not look everywhere."""
    try:
        found = listing.list_objects(transport, listing.Listing(listing.REGISTER, "", BUCKET_LABEL))
    except listing.ForbiddenError:
        return []
    return sorted({get_str(config_map, "metadata", "namespace") for config_map in found})


def _has_accounts(transport: Transport) -> bool:
    """Say whether an account of pic in the usual namespace has a role for the whole cluster.

    A tenant might create a namespace with the usual name, but cannot create such a binding.
    """
    subjects = (
        subject
        for binding in _fetch_bindings(transport)
        for subject in get_maps(binding, "subjects")
    )
    return any(subject.get("namespace") == USUAL_NAMESPACE for subject in subjects)


def _fetch_bindings(transport: Transport) -> Iterator[object]:
    for account in _DEPLOYING_ACCOUNTS:
        name = f"{account}-cluster"
        yield _fetch_if_readable(transport, f"{BINDINGS}/{name}", f"ClusterRoleBinding {name}")
    of_jobs = f"{BINDINGS}?labelSelector={job_objects.LABEL}"
    yield from get_maps(_fetch_if_readable(transport, of_jobs, "the ClusterRoleBindings"), "items")


def _fetch_if_readable(transport: Transport, path: str, what: str) -> object:
    try:
        return transport.get(path)
    except StatusError as error:
        if error.status in (403, 404):
            return None
        raise ClusterError(f"cannot read {what}: {error}") from error


def is_absent(transport: Transport, namespace: str) -> bool:
    """Say whether the cluster is known to lack a namespace."""
    try:
        return _read_namespace(transport, namespace) is None
    except StatusError:
        return False


def examine(transport: Transport, namespace: str) -> Finding:
    """Say whether the namespace exists. A review of permissions passes also if it does not.

    Raises:
        ClusterError: The cluster does not answer.
    """
    try:
        found = _read_namespace(transport, namespace)
    except StatusError as error:
        if error.status != 403:
            raise ClusterError(f"cannot read namespace {namespace}: {error}") from error
        return make_skip(NAME, f"pic is not allowed to check whether namespace {namespace} exists")
    init = wording.format_stack_command("init")
    other = f"{init} --register-namespace NAMESPACE"
    subject = f"namespace {namespace}, which should hold the register,"
    if found is None:
        remedy = f"run kubectl create namespace {namespace}, or choose another with {other}"
        return make_failure(NAME, f"{subject} does not exist", remedy)
    if as_map(as_map(found, "namespace").get("metadata"), "metadata").get("deletionTimestamp"):
        remedy = f"create the namespace again afterwards, or choose another with {other}"
        return make_failure(NAME, f"{subject} is being deleted", remedy)
    return make_pass(NAME, f"namespace {namespace} exists")


def _read_namespace(transport: Transport, namespace: str) -> object:
    try:
        return transport.get(f"{CORE}/namespaces/{namespace}")
    except StatusError as error:
        if error.status == 404:
            return None
        if error.status != 403:
            raise
    # The roles of pic may list namespaces, but get only kube-system.
    listed = transport.get(f"{CORE}/namespaces?fieldSelector=metadata.name%3D{namespace}")
    return next(iter(as_list(as_map(listed, "namespaces").get("items"), "items")), None)
