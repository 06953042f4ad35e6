"""The engine may refresh before the program, during it with PULUMI_RUN_PROGRAM, or not at all."""

import pytest

from dev.pangolin_api import Pangolin
from dev.pihole import PiHole
from tests.engine.published import public_stage
from tests.engine.records import IP, OTHER_IP
from tests.support.facts import mentions

RECORD = {"pihole.io/register": "true"}
LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}


@pytest.mark.weekly
def test_dashboard_edits_are_repaired_or_held_alike_with_and_without_a_refresh(plane, tools):
    with Pangolin() as pangolin, PiHole() as pihole, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        stage.settings(targets=["pangolin-api", "pihole"], piholeUrl=pihole.url, piholeTargetIp=IP)
        stage.ingress("wiki", "wiki", annotations=RECORD | LOGIN)
        stage.ingress("shop", "shop")
        assert stage.up(PIHOLE_PASSWORD=pihole.password).code == 0
        wiki, shop, lines = stage.host("wiki"), stage.host("shop"), pihole.lines
        pangolin.ask("POST", f"/resource/{public.resources[shop][0]}", {"sso": True})

        for flags in ((), (), ("--refresh", "--run-program"), ("--refresh",)):
            pangolin.ask("POST", f"/resource/{public.resources[wiki][0]}", {"sso": False})
            pihole.lines = [line.replace(IP, OTHER_IP) for line in lines]

            words = "up", "--yes", "--skip-preview", *flags
            answer = stage.pulumi(*words, PIHOLE_PASSWORD=pihole.password)

            # The held login enters the state once, by an update that writes nothing.
            steps = [step for step in answer.steps if step != ("update", shop)]
            assert (answer.code, steps) == (0, [("update", wiki), ("update", f"{wiki}/A")])
            assert mentions("\n".join(answer.warnings), shop, "PIC_ACKNOWLEDGE")
            assert (public.reach("wiki"), public.reach("shop")) == ("login", "login")
            assert pihole.lines == lines
