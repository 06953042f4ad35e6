"""With PULUMI_RUN_PROGRAM, the engine refreshes during the program, and not before it."""

from dev.pangolin_api import Pangolin
from dev.pihole import PiHole
from tests.engine.published import public_stage
from tests.engine.records import IP, OTHER_IP
from tests.support.facts import mentions

RECORD = {"pihole.io/register": "true"}
LOGIN = {"pangolin.ingress.k8s.io/sso": "true"}


def test_dashboard_edits_are_repaired_or_held_alike_with_and_without_the_variable(plane, tools):
    with Pangolin() as pangolin, PiHole() as pihole, public_stage(plane, tools, pangolin) as public:
        stage = public.stage
        stage.settings(targets=["pangolin-api", "pihole"], piholeUrl=pihole.url, piholeTargetIp=IP)
        stage.ingress("wiki", "wiki", annotations=RECORD | LOGIN)
        stage.ingress("shop", "shop")
        assert stage.up(PIHOLE_PASSWORD=pihole.password).code == 0
        wiki, shop, lines = stage.host("wiki"), stage.host("shop"), pihole.lines
        pangolin.ask("POST", f"/resource/{public.resources[shop][0]}", {"sso": True})

        for run_program in ("true", "false"):
            pangolin.ask("POST", f"/resource/{public.resources[wiki][0]}", {"sso": False})
            pihole.lines = [line.replace(IP, OTHER_IP) for line in lines]

            answer = stage.up(PIHOLE_PASSWORD=pihole.password, PULUMI_RUN_PROGRAM=run_program)

            assert (answer.code, answer.steps) == (0, (("update", wiki), ("update", f"{wiki}/A")))
            assert mentions("\n".join(answer.warnings), shop, "PIC_ACKNOWLEDGE")
            assert (public.reach("wiki"), public.reach("shop")) == ("login", "login")
            assert pihole.lines == lines

        # The first read of the host is for the plan, and the refresh follows.
        route = f"/resource/{public.resources[wiki][0]}"
        pangolin.log.clear()

        def disable_after_first_read(_moment):
            if any(f"{route}/targets" in str(entry) for entry in pangolin.log):
                pangolin.store.resources[public.resources[wiki][0]]["enabled"] = False

        pangolin.watch = disable_after_first_read
        late = stage.up(PIHOLE_PASSWORD=pihole.password, PULUMI_RUN_PROGRAM="true")
        assert (late.code, public.reach("wiki")) == (0, "nothing")
        assert wiki not in "\n".join(late.warnings), "the plan has not seen the edit"
