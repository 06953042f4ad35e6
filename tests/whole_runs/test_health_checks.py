"""Tests the request of a health check through pic's commands, also after an upgrade or a kill."""

import pytest

from tests.histories import objects
from tests.histories.luck import Luck
from tests.histories.steps import Kill
from tests.support.controllers import stack_with_traefik

pytestmark = pytest.mark.slow

CHECKED = {"host-header": "one.lan", "tls-server-name": "tls.lan", "health-check-status": "302"}
PLAIN = dict.fromkeys(("hcHeaders", "hcTlsServerName", "hcFollowRedirects"))


@pytest.fixture
def stack():
    with stack_with_traefik() as stack:
        assert deploy(stack, CHECKED) == 0
        yield stack


def deploy(stack, annotations, port=80, *, full=False):
    stack.site.put("Ingress", "red", "a", objects.ingress("a", annotations, port))
    return stack.site.up("prod", stack.settings, full=full).code


def get_request(stack):
    [target] = stack.server.store.targets.values()
    return {name: target[name] for name in PLAIN}


def build_request(host):
    headers = [{"name": "Host", "value": host}]
    return {"hcHeaders": headers, "hcTlsServerName": "tls.lan", "hcFollowRedirects": False}


def test_a_check_has_its_fields_only_while_their_annotations_exist(stack):
    assert get_request(stack) == build_request("one.lan")

    assert deploy(stack, {"health-check-path": "/"}) == 0

    assert get_request(stack) == PLAIN


def test_an_upgrade_changes_no_check(stack):
    [target] = stack.server.store.targets.values()
    target.update(PLAIN)
    before = dict(target)

    assert stack.pic("drift", "--expect-no-changes").code == 0
    assert stack.pic("status").code == 0
    assert deploy(stack, CHECKED, full=True) == 0
    assert deploy(stack, CHECKED | {"sticky-session": "true", "sso": "true"}) == 0
    assert [*stack.server.store.targets.values()] == [before]


@pytest.mark.parametrize(("port", "writes"), [(80, 0), (80, 1), (81, 1), (81, 2), (81, 3)])
def test_a_new_name_reaches_the_check_after_a_kill(stack, port, writes):
    renamed = CHECKED | {"host-header": "two.lan"}
    stack.server.luck = Luck(Kill(of="write", after=writes))
    deploy(stack, renamed, port)
    assert stack.server.luck.struck
    stack.server.luck = Luck()

    assert deploy(stack, renamed, port) == 0

    assert get_request(stack) == build_request("two.lan")


def test_a_check_of_a_proxy_only_connects(stack):
    stack.exposed("red/b", "b.example.com", health_check_status="302")

    assert stack.up() == 0

    [target] = (row for row in stack.server.store.targets.values() if row["port"] == 443)
    assert target.items() >= (PLAIN | {"hcMode": "tcp"}).items()
