import re

import pytest

from pic.core.wording import PlainPulumi
from pic.report.component_words import for_package, reworded
from pic.run.stack_config import target_problems
from pic.settings.parse import parse
from tests.support.wording import says

DIGEST = "3f1c9a3f1c9a"


# Each has a message for a stack of pic, and the facts that it must have for the component.
MESSAGES = {
    "settings": ("over pic:maxRemovalRatio (pic:maxRemovals)", "max_removal_ratio", "max_removals"),
    "variable": (f"changes: {PlainPulumi().approval(DIGEST)}", f'acknowledge="{DIGEST}"'),
    "two digests": (f"both: {PlainPulumi().approval('ab,cd')}", 'acknowledge="ab,cd"'),
    "team": (f"the team runs pic up --acknowledge {DIGEST}", f'acknowledge="{DIGEST}"'),
    "command": (f"pic up --stack dev --acknowledge {DIGEST}", f'acknowledge="{DIGEST}"'),
    "review": (
        "set PIC_ACKNOWLEDGE=ab in the environment of this check, and deploy with: pic up"
        " --stack org/dev --acknowledge ab",
        *("--config acknowledge=ab", 'acknowledge="ab"'),
    ),
    "markdown": (
        "set\n> `PIC_ACKNOWLEDGE=ab` in the environment of this check, and deploy with:\n>\n"
        "> ```sh\n> pic up --stack dev --acknowledge ab\n",
        *("`--config acknowledge=ab`", '> acknowledge="ab"\n'),
    ),
    "init": ("or set pic:tunnelNamespace with pic init", "tunnel_namespace"),
    "flag": ("run pic init --tunnel-namespace NAMESPACE", 'tunnel_namespace="NAMESPACE"'),
    "register": ("run pic init, or set pic:registerNamespace", "register_namespace"),
    "up": ("restore the CRD and run pic up, or", "pulumi up"),
    "context": ("Check pic:context and KUBECONFIG.", "kubeconfig"),
    "adoption": ("if it replaces it, set pic:adoptFrom to old (docs/state.md); if not",),
}


@pytest.mark.parametrize("case", MESSAGES)
def test_a_message_names_what_a_user_of_the_component_can_do(case):
    text, *facts = MESSAGES[case]

    result = reworded(text)

    assert says(result, *facts)
    assert not re.findall(r"pic:|pic init|pic up|PIC_ACKNOWLEDGE", result)
    assert reworded(result) == result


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


def test_the_package_names_one_more_way_out_of_a_host_under_another_urn():
    text = 'add aliases=["urn"] to its options.\nTo replace it, add this one in the next.'

    assert says(for_package(text), 'aliases: ["urn"]', "dependsOn")
