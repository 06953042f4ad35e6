"""Chooses the target of a new stack: the operator of the cluster, or Pangolin itself."""

from collections.abc import Iterator, Mapping

from pic.cli.setup.questions import confirm
from pic.settings.parse import Settings
from pic.targets.base.setup import Ask, setting

PANGOLIN_API = {"targets": ["pangolin-api"]}
OPERATOR_QUESTION = "The cluster has the CRDs of Pangolin's operator. Use the operator? [Y/n] "
NO_OPERATOR = "The cluster has no Pangolin operator, but pic can use the Integration API.\n"
URL_QUESTION = "URL of Pangolin's Integration API, such as https://api.example.com (empty: none): "
ORG_QUESTION = "Id of the organisation, as in the URL of the dashboard: "
FLAGS = "--pangolin-url URL --pangolin-org ID"


def offer(given: Mapping[str, object], ask: Ask, *, has_operator: bool) -> dict[str, object]:
    """Return the settings of the target that the user takes; none for the operator.

    Args:
        given: The settings that the stack file or a flag has; these are not asked for.
        ask: Asks the user.
        has_operator: Whether the cluster has the CRDs of the operator.
    """
    url = given.get("pangolinUrl")
    if not url:
        if has_operator and confirm(ask, OPERATOR_QUESTION, default=True):
            return {}
        question = URL_QUESTION if has_operator else NO_OPERATOR + URL_QUESTION
        url = setting(ask, question, "pangolinUrl")
    if not url:
        return {}
    org = "" if "pangolinOrg" in given else setting(ask, ORG_QUESTION, "pangolinOrg")
    return {**PANGOLIN_API, "pangolinUrl": url, **({"pangolinOrg": org} if org else {})}


def advice(settings: Settings) -> Iterator[str]:
    """Yield what the user must know about settings of a target that is not in force."""
    if settings.pangolin_url and not settings.capabilities.direct:
        yield "pic sends nothing to pic:pangolinUrl until pic:targets has pangolin-api:"
        yield "  pic help migrating#from-the-operator-to-the-integration-api"
