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
Stacks respect each other's hosts only if their registers share a namespace.
"""
BINDINGS = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"
_DEPLOYING_ACCOUNTS = ("pic-up", "pic-watch")


def choose_at_terminal(
    transport: Transport, settings: Settings, ask: Ask, *, of_project: str = ""
) -> str:
    """Return the namespace for a new stack, which also suits a later schedule or watcher.

    pic asks only about a namespace that a tenant may control. The usual one need not exist yet.

    Args:
        transport: The connection to the cluster.
        settings: The settings of the new stack.
        ask: Asks the user.
        of_project: Where the project's other stacks of this cluster have their registers.
    """
    if of_project:
        return of_project
    other = settings.tunnel_namespace or DEFAULT
    is_new = is_absent(transport, USUAL_NAMESPACE)
    if not _may_write(transport, USUAL_NAMESPACE) or (
        is_new and not _may_create_namespace(transport)
    ):
        return ask_for_setting(ask, f"{QUESTION}[{other}] ", "registerNamespace") or other
    if _may_write(transport, other) and _has_registers(transport, settings):
        return other
    places = _fetch_register_namespaces(transport)
    # Any tenant can label a ConfigMap, so such a namespace is named, but is never the default.
    elsewhere = "" if USUAL_NAMESPACE in places else ", ".join(places)
    is_trusted = is_new or settings.tenants is Tenants.ONE or _has_accounts(transport)
    if is_trusted and not elsewhere:
        return USUAL_NAMESPACE
    lead = ELSEWHERE.format(elsewhere) if elsewhere else ""
    question = f"{lead}{QUESTION}[{USUAL_NAMESPACE}] "
    return ask_for_setting(ask, question, "registerNamespace") or USUAL_NAMESPACE


def find_shared_namespace(file: StackFile, cluster_id: str) -> str:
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


def choose_namespace(transport: Transport, settings: Settings, ask: Ask) -> str:
    """Return the namespace for a script or an existing stack that names none; empty if open."""
    if _suits_shipped_roles(transport, settings):
        default = USUAL_NAMESPACE
    elif settings.tunnel_namespace:
        return settings.tunnel_namespace
    elif settings.capabilities.objects:
        # It follows the tunnels, once their namespace is known.
        return ask_for_setting(ask, QUESTION, "registerNamespace")
    else:
        default = DEFAULT
    return ask_for_setting(ask, f"{QUESTION}[{default}] ", "registerNamespace") or default


def choose_for_job(transport: Transport, settings: Settings, ask: Ask) -> str:
    """Return the namespace for a stack whose job gets its account there. It need not exist yet.

    Raises:
        SettingsError: Nobody has said that the usual namespace is safe for the job's token.
    """
    if _is_beside_tunnels(settings) or _has_registers(transport, settings):
        return choose_namespace(transport, settings, ask)
    if answer := ask_for_setting(ask, f"{QUESTION}[{USUAL_NAMESPACE}] ", "registerNamespace"):
        return answer
    if not (is_absent(transport, USUAL_NAMESPACE) or _has_accounts(transport)):
        problem = (
            f"namespace {USUAL_NAMESPACE} exists, and whoever can read its Secrets would get the"
            " job's token"
        )
        remedy = f"If only the platform team can, add --register-namespace {USUAL_NAMESPACE}"
        raise SettingsError([f"{problem}. {remedy}. Otherwise name another namespace there"])
    return USUAL_NAMESPACE


def list_advice(namespace: str) -> Sequence[str]:
    """Return how to move a register that pic's roles do not reach."""
    if namespace in ("", USUAL_NAMESPACE):
        return ()
    return (
        "",
        f"pic records who owns which host in ConfigMaps in {namespace}.",
        f"Its roles for pipelines and pods allow that only in the namespace {USUAL_NAMESPACE}.",
        f"If you will use those roles, run this before the first {wording.name_deployer()}:",
        f"  kubectl create namespace {USUAL_NAMESPACE}",
        f"  {wording.format_stack_command('init')} --register-namespace {USUAL_NAMESPACE}",
    )


def _suits_shipped_roles(transport: Transport, settings: Settings) -> bool:
    """Say whether the register belongs where the roles of deploy/ may write it."""
    if _is_beside_tunnels(settings):
        return False
    other = settings.tunnel_namespace or DEFAULT
    if not _may_write(transport, USUAL_NAMESPACE):
        return False
    if not _may_write(transport, other):
        return True
    return _has_accounts(transport) and not _has_registers(transport, settings)


def _is_beside_tunnels(settings: Settings) -> bool:
    """Say whether the stack has its register already, in the namespace of its tunnels."""
    return bool(settings.cluster_id and settings.tunnel_namespace)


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
