"""What visitors get from a real Pangolin while nobody has approved the removal of a login.

tests/README.md says what these tests need.
"""

import os
import pty
import re
import subprocess

import pytest

from dev.pihole import PiHole
from pic.settings.stack_file import StackFile
from tests.engine.stage import SECONDS
from tests.engine.visited_site import catch_up, gets, needs_proxy, open_site, pic
from tests.engine.visiting import LOGIN, NO_ROUTE, REFUSED

pytestmark = needs_proxy

RUN_REFUSED, HELD = 3, 8
SSO = {"sso": "true"}


@pytest.fixture
def pihole():
    with PiHole() as pihole:
        yield pihole


@pytest.fixture
def site(plane, tools, tmp_path, pihole):
    with open_site(plane, tools, tmp_path, PIHOLE_PASSWORD=pihole.password) as site:
        yield site


def test_a_refused_run_deploys_a_block_and_its_digest_drops_no_login(site, pihole):
    stage = site.stage
    stage.settings(
        targets=["pangolin-api", "pihole"], piholeUrl=pihole.url, piholeTargetIp="192.0.2.1"
    )
    stage.ingress("nas", "nas", annotations={"pihole.io/register": "true"}, class_name="local")
    site.ingress("admin", SSO)
    site.ingress("shop", {})
    pic(site, 0, "up")
    gets(site, admin=LOGIN, shop="a /")
    stage.delete_ingress("admin")
    pic(site, 0, "up")

    site.ingress("admin", {})
    block = {"pangolin.ingress.k8s.io/block-access": "true"}
    stage.ingress("shop", "shop", annotations=block, class_name="typo")
    stage.delete_ingress("nas")
    refusal = pic(site, RUN_REFUSED, "up")

    gets(site, admin=NO_ROUTE, shop=REFUSED)
    assert len(pihole.lines) == 1

    run = stage.pic("up", "--acknowledge", re.findall(r"--acknowledge (\w+)", refusal)[-1])

    catch_up(site)
    gets(site, admin=LOGIN, shop=NO_ROUTE)
    assert (run.code, len(pihole.lines)) == (HELD, 0), run


def init_at_a_terminal(stage, typed):
    """Run `pic init`, which asks only if its input and its standard error are a terminal."""
    project = stage.workspace
    keyboard, terminal = pty.openpty()
    try:
        os.write(keyboard, typed.encode())
        subprocess.run(
            [project.python, "-m", "pic", "init", "--stack", stage.name],
            cwd=project.path,
            env=project.environment(),
            stdin=terminal,
            stderr=terminal,
            timeout=SECONDS,
            check=True,
        )
    finally:
        os.close(keyboard)
        os.close(terminal)


def test_a_dropped_login_is_held_after_the_answer_one_team(site):
    stage = site.stage
    file = StackFile(stage.workspace.path, stage.name)
    # pic asks only about a stack that is not bound to its cluster yet.
    lines = file.path.read_text().splitlines(keepends=True)
    file.path.write_text("".join(it for it in lines if "pic:clusterId" not in it))
    init_at_a_terminal(stage, "one\n")
    assert file.read_settings()["tenants"] == "one"
    site.ingress("admin", SSO)
    pic(site, 0, "up")
    gets(site, admin=LOGIN)

    site.ingress("admin", {})
    run = stage.pic("up")

    catch_up(site)
    gets(site, admin=LOGIN)
    assert run.code == HELD, run
    site.up()
    gets(site, admin="a /")
