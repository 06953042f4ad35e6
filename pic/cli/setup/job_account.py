"""Sets up the account of a schedule's job for `pic init`: shows the steps, asks, and takes them."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

from pic.cli.project_files import single_workflows
from pic.cli.setup import job_kubeconfig, job_objects, job_steps, job_token, register
from pic.cli.setup.job_steps import JobAction, JobStep
from pic.cluster import listing, proxies
from pic.cluster.endpoint import ServerAccess
from pic.cluster.listing import ClusterAccess, Transport
from pic.core import wording
from pic.core.errors import ClusterError, SettingsError
from pic.core.pod_wording import USUAL_NAMESPACE
from pic.run import stack_config
from pic.settings.kinds import choose_register_namespace
from pic.settings.parse import Settings
from pic.settings.permissions import Permission
from pic.settings.stack_file import StackFile

QUESTION = "Set up this account? [y/N] "
_HALFWAY = (
    "The job's account is not ready, and pic wrote no kubeconfig. What pic has done so far stays."
    " Correct that, and repeat this command to go on."
)


@dataclass(frozen=True, slots=True)
class _Job:
    """The account of one job, and the way to its cluster."""

    name: str
    namespace: str
    granted: Sequence[Permission]
    context: str
    cluster: ClusterAccess
    access: ServerAccess
    transport: Transport

    @property
    def secret(self) -> job_objects.JobObject:
        return job_objects.make_token_secret(self.name, self.namespace)

    def render_kubeconfig(self, token: str) -> str:
        return job_kubeconfig.render(self.access, self.name, token, self.context)


def describe_how_to_set_up(stack: StackFile, forge: str, settings: Settings) -> str:
    """Say how to get an account for a schedule that was written without one."""
    repeat = f"repeat this command with {job_kubeconfig.FLAG} ~/pic.kubeconfig"
    if choose_register_namespace(settings) != register.DEFAULT:
        return f"If the job has no account yet, {repeat}"
    # A job should not write there, and the workflow names that namespace for its state.
    workflow = single_workflows.find_schedule_path(stack.root, stack.stack, forge)
    return (
        f"If the job has no account yet, delete {workflow}, and {repeat} --register-namespace"
        f" {USUAL_NAMESPACE}"
    )


def set_up(
    stack: StackFile,
    forge: str,
    named: Path,
    environment: Mapping[str, str],
    consent: Callable[[], None],
) -> Iterator[str]:
    """Set up the account, write its kubeconfig, and yield the lines for the user.

    Args:
        stack: A stack that is bound to its cluster, and has its schedule.
        forge: Runs that schedule.
        named: The file for the kubeconfig.
        environment: Selects the kubeconfig of an administrator.
        consent: Is called after the steps are shown, and raises unless the user agrees.

    Raises:
        SettingsError: The file, a setting or the user's kubeconfig does not suit a job.
        RefusedError: Another's object is in the way.
        ClusterError: The cluster refuses a step, or the token does not work.
    """
    settings = stack_config.load(stack.root, stack.stack, (), environment).settings
    job = _load_job(stack, forge, settings, environment)
    file = job_kubeconfig.resolve_safe_path(named, stack.root, job.name)
    wanted = list(job_objects.build_objects(job.name, job.namespace, job.granted))
    steps = job_steps.plan(job.transport, wanted, choose_register_namespace(settings))
    before = job_token.read(job.transport, job.secret)
    if not steps and job_kubeconfig.is_written(file, job.render_kubeconfig(before)):
        yield f"The job's account {job.namespace}/{job.name} and {file} are up to date."
        return
    yield from _describe_steps(job, steps, file)
    consent()
    try:
        for step in steps:
            job_steps.apply_step(job.transport, step)
            yield f"{step.action}d {step.subject}"
        token = job_token.wait_for_token(job.transport, job.secret)
        job_token.wait_for_permissions(
            job_token.connect(job.cluster, job.access, token), job.granted
        )
    except ClusterError as error:
        raise ClusterError(f"{error}\n{_HALFWAY}") from error
    # Once more, because the question may have waited for long.
    job_kubeconfig.write(
        job_kubeconfig.resolve_safe_path(file, stack.root, job.name), job.render_kubeconfig(token)
    )
    yield f"wrote {file}"
    secret = single_workflows.describe_kubeconfig_secret(stack.root, stack.stack, forge)
    yield f"Store its content as {secret}, and then delete the file."
    if token == before:
        yield "The token is the same as before, so a kubeconfig that you have stored still works."


def _load_job(
    stack: StackFile, forge: str, settings: Settings, environment: Mapping[str, str]
) -> _Job:
    if stack.read_settings().get("kubeconfig"):
        problem = (
            f"with {wording.name_setting('kubeconfig')}, the job would ignore its own kubeconfig"
        )
        raise SettingsError([f"{problem}. Remove it from {stack.display_path}, and set KUBECONFIG"])
    cluster = listing.resolve_access(settings, environment)
    access = cluster.read_initial_credentials()
    if not (access.verify and access.server.startswith("https:")):
        server = job_kubeconfig.format_server_url(access)
        problem = f"your kubeconfig does not verify {server}, so anyone could get the job's token"
        remedy = "Use a kubeconfig with an https URL, and without insecure-skip-tls-verify"
        raise SettingsError([f"{problem}. {remedy}"])
    transport = listing.connect_to_cluster(cluster)
    # The current context may have changed while the user answered questions.
    if listing.read_cluster_id(transport, settings) != settings.cluster_id:
        raise SettingsError([f"your kubeconfig no longer leads to the cluster of {stack.stack}"])
    name = job_objects.make_account_name(stack.stack, settings)
    state = single_workflows.read_state_namespace(stack.root, stack.stack, forge)
    return _Job(
        name=name,
        namespace=job_steps.read_account_namespace(transport, name)
        or choose_register_namespace(settings),
        granted=job_objects.list_permissions(settings, state),
        # The job reads the same stack file, and so looks for the context that it names.
        context=settings.context or name,
        cluster=cluster,
        access=access,
        transport=transport,
    )


def _describe_steps(job: _Job, steps: Sequence[JobStep], file: Path) -> Iterator[str]:
    yield f"For the job's account in {job_kubeconfig.format_server_url(job.access)}, pic will:"
    for step in steps:
        yield f"  {step}"
        if "rules" in step.subject.fields and step.action is not JobAction.DELETE:
            rules = job_objects.describe_rules(job.granted, step.subject.namespace)
            yield from (f"      {rule}" for rule in rules)
    yield f"  {'replace' if file.exists() else 'write'} {file}, which only you can read"
    yield f"The token works until you delete the {job.secret}."
    yield from _list_warnings(job)


def _list_warnings(job: _Job) -> Iterator[str]:
    places = {(permission.resource, permission.namespace) for permission in job.granted}
    if ("secrets", "") in places:
        yield (
            f"Warning: with {wording.name_setting('readSecrets')}, the job can read every Secret"
            f" whose name it knows. To limit that, set {wording.name_setting('namespaces')}."
        )
    if ("configmaps", register.DEFAULT) in places:
        yield (
            f"Warning: the job can change every ConfigMap in {register.DEFAULT}, such as that of"
            " the cluster's DNS, because the register or the state is there. See"
            f" {wording.format_command('help')} run-on-a-schedule#the-jobs-account"
        )
    if job.access.proxy or proxies.is_local(job.access.server):
        yield (
            "Warning: you reach the cluster through a proxy or a local address. If the runner"
            " needs another address, change the field server in the written file."
        )
