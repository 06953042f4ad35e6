"""Tests that the self-test grows with the model of access: it tries each part that pic can set."""

import pytest

from dev.pangolin_api import Pangolin
from pic.model.access_control.policy import OPTIONAL, SWITCHES, Part
from pic.targets.pangolin_api.client import self_test
from tests.support.pangolin_client import STACK_ID, client_of

# For each part, a field or an action that Pangolin could accept without applying it, and the
# feature of the self-test that has to notice.
TRIED = {
    Part.ENABLED: ("enabled", "disabled host"),
    Part.BLOCKED: ("blockAccess", "block"),
    Part.PRIVATE: ("createSiteResource", "private host"),
    Part.RULES: ("createResourceRule", "rules"),
    Part.SSO: ("sso", "login"),
    Part.ROLES: ("setResourceRoles", "roles"),
    Part.USERS: ("setResourceUsers", "users"),
    Part.EMAILS: ("setResourceWhitelist", "whitelist"),
    Part.PASSWORD: ("setResourcePassword", "password"),
    Part.PINCODE: ("setResourcePincode", "PIN"),
    Part.BASIC_AUTH: ("setResourceHeaderAuth", "basic login"),
}
NEVER_SET = {
    Part.LINKS: "People make share links in the dashboard, and pic only counts them.",
    Part.CLIENTS: "Machine clients are admitted in the dashboard, and no annotation names one.",
    Part.CERTIFICATE: "pic only reads whether a host asks for a client certificate.",
    Part.SHARED: "pic reads a shared policy, but never attaches, changes or detaches one.",
}


@pytest.mark.slow
@pytest.mark.parametrize("part", [it for it in Part if it not in NEVER_SET])
def test_the_self_test_notices_a_part_that_pangolin_does_not_apply(part: Part) -> None:
    assert part in TRIED, f"try {part} in the self-test, or say in NEVER_SET why pic cannot set it"
    ignored, feature = TRIED[part]
    with Pangolin() as server:
        server.store.user("home", "ann@example.com")
        server.ignore(ignored)

        results = self_test.run(client_of(server), STACK_ID)

    assert feature in [it.feature for it in results if it.error]


def test_no_part_that_a_declaration_sets_is_excused() -> None:
    assert SWITCHES.union(OPTIONAL, TRIED) & NEVER_SET.keys() == set()
