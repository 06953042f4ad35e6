"""Formats advice for a stack that a watcher, or another pod of the Helm chart, deploys."""

import json
from collections.abc import Mapping
from dataclasses import dataclass

from pic.core import command_name, credentials
from pic.core.dataclass_json import restore
from pic.core.errors import SettingsError
from pic.core.json_values import MalformedError, as_map
from pic.core.remedies import (
    Approve,
    CreateSite,
    Deploy,
    Init,
    NewKey,
    Remedy,
    RenameSite,
    Set,
    UseSite,
)
from pic.core.wording import (
    CHART_VARIABLE,
    KEY_PAGE,
    VARIABLES_VARIABLE,
    WATCHER_VARIABLE,
    Quote,
    Renderer,
    find_job_renderer,
)

# The namespace of the manifests in deploy/, and the one that the manual gives the chart.
USUAL_NAMESPACE = "pic"
# These verbs need only the published status.
_FROM_ANYWHERE = ("status", "explain", "acknowledge")
# These need the stack file, which under Helm only the pod has.
_WITH_THE_STACK = ("plan", "diff", "drift", "doctor", "history", "up")
# The chart derives these settings from values of its own.
_VALUES = {
    "pangolinUrl": "pangolin.apiUrl",
    "pangolinOrg": "pangolin.org",
    "pangolinCa": "pangolin.ca",
    "defaultTunnel": "site.name",
}
_VARIABLES = {
    "piholeUrl": "PIHOLE_URL",
    "piholeTargetIp": "DEFAULT_TARGET_IP",
    "namespaces": "WATCH_NAMESPACE",
    "logLevel": "LOG_LEVEL",
}


@dataclass(frozen=True, slots=True)
class Chart:
    """A release of the chart whose pod writes the stack file from the values.

    Attributes:
        secret: The name of the Secret with the API key; empty without the Integration API.
        sites: The sites that the pod creates.
        workload: The argument of `kubectl exec` that reaches the watcher; empty for a CronJob.
        pihole_secret: The name of the Secret with the password of Pi-hole.
        claim: The name of the PersistentVolumeClaim with the state; empty if there is none.
    """

    namespace: str
    secret: str
    sites: tuple[str, ...] = ()
    workload: str = ""
    pihole_secret: str = ""
    claim: str = ""


@dataclass(frozen=True, kw_only=True)
class Pod(Renderer):
    """Advises a user who may have nothing but a kubeconfig and the chart's values.

    Attributes:
        watcher: The namespace in which a watcher takes approvals; empty if none does.
        chart: None if the user has written the stack file, as for the kustomize overlays.
        has_key_file: The API key comes from a mounted Secret, so a new one needs no restart.
    """

    watcher: str = ""
    chart: Chart | None = None
    has_key_file: bool = False

    def name_setting(self, key: str) -> str:
        """Return the chart's value, if the stack file comes from the values."""
        if self.chart is None:
            return super().name_setting(key)
        if key in _VALUES and self.chart.secret:
            return _VALUES[key]
        return f"settings.{key}"

    def name_api_key(self) -> str:
        """Return the Secret, if its name is known."""
        if self.chart and self.chart.secret:
            return f"the Secret {self.chart.secret}"
        return "the mounted Secret" if self.has_key_file else super().name_api_key()

    def name_pihole_password(self) -> str:
        """Return the entry of the Secret, if its name is known."""
        if self.chart and self.chart.pihole_secret:
            return f"the entry password of the Secret {self.chart.pihole_secret}"
        return super().name_pihole_password()

    def format_command(self, verb: str, arguments: str = "") -> str:
        """Return a command line that works on the user's machine."""
        if verb in _FROM_ANYWHERE and self.watcher:
            flag = "" if self.watcher == USUAL_NAMESPACE else f"--watcher {self.watcher}"
            return " ".join(filter(None, (self.program, verb, flag, arguments)))
        if verb in (*_FROM_ANYWHERE, *_WITH_THE_STACK) and self.chart and self.chart.workload:
            into_pod = f"kubectl -n {self.chart.namespace} exec {self.chart.workload} --"
            return f"{into_pod} {Renderer().format_command(verb, arguments)}"
        return super().format_command(verb, arguments)

    def format_overview_command(self) -> str:
        """Return the verb that needs no project, if a watcher publishes its status."""
        return (
            self.format_command("status", "--all")
            if self.watcher
            else super().format_overview_command()
        )

    def name_deployer(self) -> str:
        """Return the watcher, or else the next run of the pod."""
        return "the watcher" if self.watcher else "the next run"

    def format_approval(self, digest: str) -> str:
        """Return `pic acknowledge`, or the chart's value if no watcher takes approvals."""
        if self.watcher:
            return self.format_command("acknowledge", digest)
        return f'{self.name_setting("acknowledge")}: "{digest}"'

    def advise_passing_check(self, digest: str, quote: Quote = str) -> str:  # noqa: ARG002 - overrides
        """Return nothing, since no pipeline waits for a review in the pod."""
        return ""

    def advise(self, remedy: Remedy) -> str:
        """Return the step that works for a pod."""
        match remedy:
            case Approve(digest) if not self.watcher:
                return f"upgrade the release with {self.format_approval(digest)}"
            case Deploy(flags=""):
                whose = "the watcher's" if self.watcher else "the"
                return f"wait for {whose} next run"
            case Deploy(flags="--full") if self.watcher:
                # Its audit finds the edits that otherwise only a full run reads.
                return "wait for the watcher to repair it"
            case NewKey():
                return self._advise_new_key()
            case _ if self.chart:
                return self._advise_for_chart(remedy, self.chart)
            case _:
                return super().advise(remedy)

    def _advise_new_key(self) -> str:
        step = f"put a valid key into {self.name_api_key()}"
        # The user may have stored a new key already, and then only the restart is missing.
        if self.chart is None and not self.has_key_file:
            step += ", and then restart the watcher, which keeps the key that it started with"
        return f"{step}. You can create a key {KEY_PAGE}"

    def _advise_for_chart(self, remedy: Remedy, chart: Chart) -> str:
        """Return the step that works under Helm."""
        match remedy:
            case CreateSite(name) if name in chart.sites:
                # A site from the dashboard would have other credentials than those of newt.
                return (
                    f"delete the pods of pic and of newt in namespace {chart.namespace}, so"
                    " that pic creates the site again. Do not create it by hand"
                )
            case RenameSite():
                return "choose another site.name"
            case UseSite():
                return "set site.create to false"
            case Init(key):
                return self.advise(Set(key))
            case Set("pangolinCa"):
                # The setting names a file, but the value has the content.
                return "set pangolin.ca to the certificate of its issuer"
            case _:
                return super().advise(remedy)


class FromVariables(Pod):
    """Advises the user of a watcher that has no stack file."""

    def name_setting(self, key: str) -> str:
        """Return the variable, or else the flag."""
        return _VARIABLES.get(key, f"--config {key}")

    def advise(self, remedy: Remedy) -> str:
        """Return a flag as it has to be typed. No shell removes quotes from a pod's arguments."""
        if isinstance(remedy, Set) and remedy.value and remedy.key not in _VARIABLES:
            value = remedy.value.strip('"')
            return f"add --config={remedy.key}={value} to the watcher's arguments"
        return super().advise(remedy)

    def name_pihole_password(self) -> str:
        """Return the variable that goes with the other two."""
        return credentials.PIHOLE_TOKEN


def make_inherited_renderer(environment: Mapping[str, str]) -> Renderer:
    """Return the renderer of a provider, whose engine has passed on the variables of the run."""
    kind = find_job_renderer(environment) or Renderer
    base = kind(program=command_name.find_command(environment))
    return make_pod_renderer(base, environment, USUAL_NAMESPACE)


def make_pod_renderer(base: Renderer, environment: Mapping[str, str], namespace: str) -> Renderer:
    """Return the renderer of the pod that the variables describe; `base` if they describe none.

    Args:
        base: Has the name of the program and the flags of the stack.
        environment: The variables of this process.
        namespace: Where a watcher would take approvals; empty if the stack has no such place.

    Raises:
        SettingsError: The chart's variable is damaged.
    """
    chart = parse_chart_variable(environment)
    watcher = namespace if environment.get(WATCHER_VARIABLE) == "true" else ""
    if environment.get(VARIABLES_VARIABLE):
        return FromVariables(program=base.program, stack_flags=base.stack_flags, watcher=watcher)
    if not watcher and chart is None:
        return base
    return Pod(
        program=base.program,
        stack_flags=base.stack_flags,
        watcher=watcher,
        chart=chart,
        has_key_file=bool(credentials.get_file_path(credentials.API_KEY, environment)),
    )


def parse_chart_variable(environment: Mapping[str, str]) -> Chart | None:
    """Return the release that the chart's variable describes; None if it is not set.

    Raises:
        SettingsError: The variable is damaged.
    """
    described = environment.get(CHART_VARIABLE)
    if not described:
        return None
    try:
        values = as_map(json.loads(described), "its value")
        return restore(Chart, {**values, "pihole_secret": values.get("piholeSecret", "")})
    except (MalformedError, ValueError) as error:
        problem = f"{CHART_VARIABLE} cannot be read ({error}). Only the Helm chart may set it"
        raise SettingsError([problem]) from error
