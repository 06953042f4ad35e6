"""Chooses the target of a new stack: the operator of the cluster, Pangolin itself, or Pi-hole."""

from collections.abc import Iterator, Mapping, Sequence

from pic.cli.setup.questions import confirm
from pic.core import wording
from pic.model import operators
from pic.settings.parse import Settings
from pic.targets.base.setup import NEEDED, Ask, ask_for_setting

PANGOLIN_API = {"targets": ["pangolin-api"]}
OPERATOR = {"targets": ["pangolin"]}
API_QUESTION = f"""pic can use Pangolin's Integration API, or the operator in this cluster.
{operators.FAILURE}.
The Integration API is recommended. Only it supports passwords, roles, rules and
ports, and only it deletes a removed host from Pangolin.
Use the Integration API? [Y/n] """
NO_OPERATOR = "pic exposes hosts through Pangolin's Integration API.\n"
URL_QUESTION = "URL of Pangolin's dashboard or API, such as https://pangolin.example.com: "
OR_OPERATOR = "To use the operator after all, leave the URL empty.\n"
ORG_QUESTION = "Id of your organisation, as in the URL of Pangolin's dashboard: "
PIHOLE_QUESTION = """pic can keep DNS records in the Pi-hole at {}.
Should this stack do only that, and expose nothing through Pangolin? [Y/n] """
_AGAIN = "Correct the answer, or press Enter to keep it."
FLAGS = "--pangolin-url URL --pangolin-org ID"
UNNAMED = (
    f"a new stack needs a target. For Pangolin's Integration API, add {FLAGS}. For an operator,"
    " add --tunnel-namespace NAMESPACE"
)


def offer_pihole(settings: Settings, ask: Ask) -> dict[str, object]:
    """Return the settings for Pi-hole alone, if a new stack names no other server than that."""
    names_pangolin = (
        settings.pangolin_url
        or settings.pangolin_org
        or settings.has_tunnel_namespace
        or settings.default_tunnel != Settings().default_tunnel
    )
    if settings.cluster_id or names_pangolin or not settings.pihole_url:
        return {}
    if not confirm(ask, PIHOLE_QUESTION.format(settings.pihole_url), default=True):
        return {}
    # Both may come from variables, which the next run need not have.
    values: dict[str, object] = {"targets": ["pihole"], "piholeUrl": settings.pihole_url}
    if settings.pihole_target_ip:
        values["piholeTargetIp"] = settings.pihole_target_ip
    return values


def offer(
    given: Mapping[str, object], defaults: Settings, ask: Ask, *, has_operator: bool
) -> dict[str, object]:
    """Return the settings of the target that the user takes; none for the operator.

    Args:
        given: The settings that the stack file or a flag has; these are not asked for.
        defaults: They have the values of PANGOLIN_URL and PANGOLIN_ORG; nor are these.
        ask: Asks the user.
        has_operator: Whether the cluster has the CRDs of the operator.
    """
    url = given.get("pangolinUrl") or defaults.pangolin_url
    if not url:
        if not has_operator:
            url = ask_for_setting(ask, NO_OPERATOR + URL_QUESTION, "pangolinUrl", needed=NEEDED)
        elif confirm(ask, API_QUESTION, default=True):
            url = ask_for_setting(ask, OR_OPERATOR + URL_QUESTION, "pangolinUrl")
    if not url:
        return {}
    values: dict[str, object] = {**PANGOLIN_API, "pangolinUrl": url}
    if "pangolinOrg" not in given and (
        org := defaults.pangolin_org
        or ask_for_setting(ask, ORG_QUESTION, "pangolinOrg", needed=NEEDED)
    ):
        values["pangolinOrg"] = org
    return values


def ask_for_missing(given: Mapping[str, object], settings: Settings, ask: Ask) -> dict[str, object]:
    """Return the address and the organisation that a new stack with a chosen target still lacks."""
    if not settings.capabilities.direct:
        return {}
    answers = offer(given, settings, ask, has_operator=False)
    return {key: value for key, value in answers.items() if key not in given}


def ask_for_corrections(settings: Settings, problems: Sequence[str], ask: Ask) -> dict[str, object]:
    """Show why Pangolin cannot be read, and return the answers that the user changes."""
    said = "\n".join(["pic cannot read Pangolin:", f"  {problems[0]}", _AGAIN])
    url = ask_for_setting(ask, f"{said}\nURL [{settings.pangolin_url}]: ", "pangolinUrl")
    org = ask_for_setting(ask, f"Organisation [{settings.pangolin_org}]: ", "pangolinOrg")
    return {key: answer for key, answer in (("pangolinUrl", url), ("pangolinOrg", org)) if answer}


def format_operator_warning(settings: Settings) -> Sequence[str]:
    """Return the warning that the user of an operator must read before anything else."""
    if not settings.capabilities.objects:
        return ()
    return (
        f"Warning: this stack uses an operator. {operators.FAILURE}.",
        operators.advise_way_out(),
        "",
    )


def list_advice(settings: Settings) -> Iterator[str]:
    """Yield the lines of advice about settings of a target that is not in force."""
    if settings.pangolin_url and not settings.capabilities.direct:
        yield (
            f"pic sends nothing to {wording.name_setting('pangolinUrl')} until"
            f" {wording.name_setting('targets')} has pangolin-api. See"
        )
        yield (
            f"  {wording.format_command('help')} operator#from-the-operator-to-the-integration-api"
        )
    if settings.pihole_url and not settings.capabilities.records:
        targets = ",".join([*settings.targets, "pihole"])
        yield f"To keep DNS records in the Pi-hole at {settings.pihole_url} too, run:"
        yield f"  {wording.format_stack_command('init')} --config targets={targets}"
