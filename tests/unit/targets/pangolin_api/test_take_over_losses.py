"""A take-over says what it loses and why it is refused, and a removal says what is left."""

import json

import pytest

from tests.histories import objects
from tests.support.controllers import HOST, MIDDLEWARES, stack_with_traefik
from tests.support.hand_made import HandMade
from tests.support.wording import says

CHECK = {"hcEnabled": True, "hcHostname": "x", "hcPort": 80, "hcInterval": 30, "hcPath": "/up"}
WEB = "web.red.svc.cluster.local"
RULE = {"action": "DROP", "match": "PATH", "value": "/old", "priority": 1}


@pytest.fixture
def stack():
    with stack_with_traefik() as stack, stack.server:
        stack.settings["takeOver"] = [HOST]
        yield stack


def by_hand(stack, *targets, **switches):
    """Make a resource with a login and with these targets."""
    made = HandMade.of(stack.server, "a", sso=True, **switches)
    site = made.row().targets[0].site
    for target in targets:
        made.send("PUT", "/target", **{"siteId": site, "port": 80, "method": "http"} | target)
    stack.server.report_health("healthy")
    return made


def ask(stack, **annotations):
    annotations = {key.replace("_", "-"): it for key, it in annotations.items()}
    stack.site.put("Ingress", "red", "a", objects.ingress("a", {"sso": "true", **annotations}, 80))


def losses(stack):
    [update] = stack.diff()["updated"]
    return update.get("loses", [])


@pytest.mark.parametrize(
    "command", ["diff", "diff --verbose", "diff -o markdown", "up --yes", "up --yes --log-only"]
)
def test_each_report_names_each_loss_once(stack, command):
    made = by_hand(stack, {"ip": "192.0.2.8", **CHECK})
    made.send("PUT", "/rule", **RULE)
    ask(stack, rules="- deny path /admin")

    result = stack.pic(*command.split())

    text = result.out + result.err
    lost = ("the health check of", "the disabled rule")
    assert [text.count(it) for it in lost] == [1, 1]
    assert says(text, "192.0.2.8:80", "/old")


def test_a_held_take_over_names_its_losses_before_the_approval(stack):
    by_hand(stack, {"ip": "192.0.2.9", **CHECK}).send("POST", "", sso=False)
    ask(stack, sso="false")

    assert says(stack.held()["weakened"]["reason"], "192.0.2.9:80")
    assert stack.pic("status").code == 0  # the resource goes on serving


def test_a_check_that_the_annotations_keep_is_no_loss(stack):
    made = by_hand(stack, {"ip": WEB, **CHECK, "hcHostname": WEB, "hcTimeout": 9})
    ask(stack, health_check_path="/up")

    assert losses(stack) == []
    assert stack.up() == 0
    assert [it.fields["hcTimeout"] for it in made.reader.fetch_live(made.id).targets] == [9]


def test_a_check_of_another_spelling_of_the_backend_loses_its_settings(stack):
    address = dict.fromkeys(("ip", "hcHostname"), "web.red.svc")
    made = by_hand(stack, {**CHECK, **address, "hcTimeout": 9})
    ask(stack, health_check_path="/up")

    [lost] = losses(stack)

    assert says(lost, "web.red.svc:80", "timeout")
    assert stack.up() == 0
    assert 9 not in [it.fields["hcTimeout"] for it in made.reader.fetch_live(made.id).targets]


@pytest.mark.parametrize(
    ("rules", "lost"),
    [({}, 0), ({"rules": "- deny path /old"}, 0), ({"rules": "- deny path /admin"}, 1)],
)
@pytest.mark.parametrize("is_list_on", [True, False])
def test_a_disabled_rule_is_lost_only_if_pic_deletes_it(stack, is_list_on, rules, lost):
    made = by_hand(stack, applyRules=is_list_on)
    made.send("PUT", "/rule", **RULE, enabled=not is_list_on)
    ask(stack, **rules)

    assert len(losses(stack)) == lost
    assert stack.up() == 0
    assert ("/old" in json.dumps(list(stack.server.store.rules.values()))) == (not lost)


def test_a_first_list_of_rules_after_the_take_over_names_the_loss_too(stack):
    by_hand(stack).send("PUT", "/rule", **RULE)
    ask(stack)
    assert stack.up() == 0

    ask(stack, rules="- deny path /admin")

    assert losses(stack) == ["the disabled rule deny path /old"]


def behind_an_allow_list(stack, *, has_login, rule=None):
    """Make a resource that leads to the controller, whose route admits only local addresses."""
    proxy = {"ip": "traefik.edge.svc", "port": 443, "method": "https"}
    made = HandMade.of(stack.server, "a", [proxy], applyRules=bool(rule))
    if has_login:
        login = {"user": "visitor", "password": "made by hand", "extendedCompatibility": True}
        made.send("POST", "/header-auth", **login)
    if rule:
        made.send("PUT", "/rule", **rule)
    stack.middleware("lan", ipAllowList={"sourceRange": ["10.0.0.0/8"]})
    stack.exposed(theirs={MIDDLEWARES: "red-lan@kubernetescrd"})
    return made


def test_a_login_that_the_resource_keeps_lets_it_move_despite_an_allow_list(stack):
    made = behind_an_allow_list(stack, has_login=True)

    assert stack.up() == 0

    assert made.row().nice_id.startswith("pic-")
    assert stack.server.reach(HOST) == "login"


def test_a_login_that_a_rule_skips_does_not_make_up_for_an_allow_list(stack):
    made = behind_an_allow_list(stack, has_login=True, rule={**RULE, "action": "ACCEPT"})

    stack.up()

    assert made.row().nice_id == made.nice_id


def test_a_refused_take_over_shows_its_cause(stack):
    behind_an_allow_list(stack, has_login=False)

    explained = stack.pic("explain", HOST).out

    assert says(stack.notices()["HostConflict"], "red-lan@kubernetescrd")
    assert says(explained, "red-lan@kubernetescrd")
    assert "to pic:takeOver" not in explained


def test_a_removal_warns_of_another_resource_for_the_host(stack):
    stack.settings["takeOver"] = None
    ask(stack)
    stack.exposed("red/other", "b.example.com")
    stack.up()
    stack.server.store.resource("home", name="Twin", fullDomain=HOST)
    assert says(stack.notices()["AccessNotManaged"], "Twin", "blueprint")
    stack.site.delete("Ingress", "red", "a")

    removal = stack.pic("up", "--yes")

    assert removal.code == 0
    assert says(removal.out + removal.err, "Twin", "blueprint", "another resource")
    assert says(stack.pic("explain", HOST).out, "Twin")
    assert "has no resource" not in removal.out
