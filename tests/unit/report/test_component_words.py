import re

import pytest

from pic.planning.guard.refusals import BY_PULUMI
from pic.report.component_words import reworded
from pic.run.stack_config import target_problems
from pic.settings.parse import parse

DIGEST = "3f1c9a3f1c9a"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("over pic:maxRemovalRatio (pic:maxRemovals)", "over max_removal_ratio (max_removals)"),
        (f"changes: {BY_PULUMI.format(DIGEST)}", f'changes: pass acknowledge="{DIGEST}"'),
        (f"both: {BY_PULUMI.format('ab,cd')}", 'both: pass acknowledge="ab,cd"'),
        (f"the team runs pic up --acknowledge {DIGEST}", f'the team passes acknowledge="{DIGEST}"'),
        (f"pic up --stack dev --acknowledge {DIGEST}", f'pass acknowledge="{DIGEST}"'),
        (
            "set PIC_ACKNOWLEDGE=ab in the environment of this check, and deploy with: pic up"
            " --stack org/dev --acknowledge ab",
            'add --config acknowledge=ab to this check, and deploy with: acknowledge="ab"',
        ),
        (
            "set\n> `PIC_ACKNOWLEDGE=ab` in the environment of this check, and deploy with:\n>\n"
            "> ```sh\n> pic up --stack dev --acknowledge ab\n",
            "add\n> `--config acknowledge=ab` to this check, and deploy with:\n>\n"
            '> ```sh\n> acknowledge="ab"\n',
        ),
        ("or set pic:tunnelNamespace with pic init", "or set tunnel_namespace"),
        ("run pic init --tunnel-namespace NAMESPACE", 'pass tunnel_namespace="NAMESPACE"'),
        ("run pic init, or set pic:registerNamespace", "set register_namespace"),
        ("restore the CRD and run pic up, or", "restore the CRD and run pulumi up, or"),
        (
            "Check pic:context and KUBECONFIG.",
            "Check the kubeconfig and context of the Kubernetes provider.",
        ),
        (
            "if it replaces it, set pic:adoptFrom to old (docs/state.md); if not",
            "if it replaces it, destroy that stack first; if not",
        ),
    ],
)
def test_a_message_names_what_a_user_of_the_component_can_do(text, expected):
    assert reworded(text) == expected
    assert reworded(expected) == expected


@pytest.mark.parametrize(
    "text",
    [
        "urn:pulumi:a::b::pic:index:Exposure::c",
        "topic:targets",
        "<!-- pic:review:dev -->",
        "<!-- pic:report -->",
    ],
)
def test_what_is_no_setting_stays(text):
    assert reworded(text) == text


def test_what_the_targets_lack_names_no_variable_for_a_setting_and_no_verb():
    lacking = target_problems(parse({"targets": "pangolin-api,pihole"}, {})[0], {})

    assert len(lacking) > 5
    assert not re.findall(r"pic:|pic init|PIHOLE_URL|TARGET_IP", reworded("\n".join(lacking)))
