"""Tests status, explain and acknowledge in an empty folder, on what a watcher has published."""

import json
import lzma
import re
import time

import pytest

from pic.cli.watcher import document
from pic.cluster import listing, mailbox
from pic.run import stack_config
from pic.settings.parse import Settings
from pic.settings.stack_file import StackFile
from pic.watch.presence import Presence
from pic.watch.status.publisher import ERROR_VARIABLE
from tests.support import publishing as publishers
from tests.support.api import CLUSTER, REMEMBERING, ingress
from tests.support.command_line import complains, prints
from tests.support.fakes import run_pic
from tests.support.publishing import HOST
from tests.support.stored import Stored
from tests.support.wording import says

pytestmark = pytest.mark.slow

SHOP = "shop.example.com"


class Cluster:
    """A stack in one folder, and a user with only a kubeconfig in another."""

    def __init__(self, publisher, monkeypatch, capsys):
        self.publisher, self.monkeypatch, self.capsys = publisher, monkeypatch, capsys
        self.stored, self.empty = Stored(publisher.api), publisher.folder / "empty"
        self.empty.mkdir()
        publisher.api.time = time.time()
        self.add_stack("prod")
        publisher.ingresses(
            ingress("web", HOST, sso="true"), ingress("shop", SHOP, namespace="team")
        )
        publisher.deploy()

    def add_stack(self, name):
        url = self.publisher.server.url
        api = {"targets": "pangolin-api", "pangolinUrl": url, "pangolinOrg": "home"}
        settings = {"clusterId": CLUSTER, "defaultTunnel": "home", **REMEMBERING, **api}
        StackFile(self.publisher.folder, name).write_settings(settings)

    def hold(self):
        self.publisher.ingresses(ingress("web", HOST), ingress("shop", SHOP, namespace="team"))
        self.publish()
        return self.publisher.read_context().plan.held[0].digest

    def in_project(self, *words, **variables):
        self.monkeypatch.chdir(self.publisher.folder)
        return run_pic(self.capsys, *words, **self.publisher.environment, **variables)

    def publish(self, *flags, **variables):
        self.presence(flags[1] if "--stack" in flags else "prod").announce("pid 1")
        return self.in_project("status", "--publish", *flags, **variables)

    def presence(self, stack="prod"):
        config = stack_config.build(stack, Settings(register_namespace="pic"))
        return Presence(self._transport, config, lambda *_: None)

    def wait(self, seconds):
        """Let time pass while the watcher runs."""
        self.publisher.api.time += seconds
        self.presence().announce("pid 1")

    def anywhere(self, *words):
        """Run a verb with an API key at hand, which must not be sent anywhere."""
        self.monkeypatch.chdir(self.empty)
        api, server = self.publisher.api, self.publisher.server
        asked, api.requests = len(server.log), []
        result = run_pic(self.capsys, *words, **self.publisher.environment)
        assert len(server.log) == asked
        assert all("/configmaps" in it.path for it in api.requests)
        return result

    @property
    def approvals(self):
        return [it["data"]["digest"] for it in self.stored.named("approval").values()]

    @property
    def content(self):
        return mailbox.read_published_statuses(self._transport, "pic")["prod"]

    def rewrite(self, change):
        mailbox.Mailbox(self._transport, "pic", "prod").publish_status(change(self.content))

    @property
    def _transport(self):
        transport = listing.connect(Settings(), self.publisher.environment)
        # This sets its clock to that of the API server.
        listing.read_cluster_id(transport, Settings())
        return transport


@pytest.fixture
def cluster(tmp_path, monkeypatch, capsys):
    with publishers.publishing(tmp_path) as publisher:
        yield Cluster(publisher, monkeypatch, capsys)


@pytest.mark.parametrize(
    "command",
    [
        "status --all",
        "status --namespace team",
        "status --access login",
        "status --wait 5",
        f"explain https://{HOST}/page",
        "explain ingress team/shop",
    ],
)
def test_the_answer_is_that_of_the_project_with_its_age(cluster, command):
    cluster.hold()
    own_text, own_json = (cluster.in_project(*command.split(), "-o", it) for it in ("text", "json"))
    cluster.wait(200)

    code, text, _ = cluster.anywhere(*command.split())
    document = json.loads(cluster.anywhere(*command.split(), "-o", "json")[1])

    heading, _, rest = text.partition("\n\n")
    assert says(heading, "pic", "prod", "3 minutes")
    approved = own_text[1].replace(" --stack prod", "").replace("up --acknowledge", "acknowledge")
    assert (code, rest) == (own_text[0], approved)
    assert document.pop("watcher").items() >= {"ageSeconds": 200, "stale": False}.items()
    assert document == json.loads(own_json[1])


def test_the_status_has_no_key_and_no_address_of_the_api(cluster):
    assert cluster.publish() == (0, "", "")

    server, text = cluster.publisher.server, lzma.decompress(cluster.content).decode()
    assert (HOST in text, server.key in text, server.url in text) == (True, False, False)


def test_without_a_watcher_each_host_is_read_for_the_status(cluster):
    server = cluster.publisher.server
    server.ask("POST", f"/resource/{cluster.publisher.id_of(SHOP)}", {"blockAccess": True})
    cluster.publish()
    assert "blocked" in cluster.anywhere("status", "-n", "team")[1]


def test_a_held_change_is_approved_by_its_digest(cluster):
    digest = cluster.hold()

    results = [cluster.anywhere("acknowledge", digest) for _ in range(2)]

    assert prints(results[0], 0, HOST, "pic status")
    assert (results[1], cluster.approvals) == (results[0], [digest])


def test_the_command_of_an_event_leads_to_the_one_that_needs_no_project(cluster):
    result = cluster.anywhere("up", "--stack", "prod", "--acknowledge", "0" * 16)

    assert complains(result, 2, f"pic acknowledge {'0' * 16}")


def test_one_malformed_digest_approves_nothing(cluster):
    digest = cluster.hold()

    assert complains(cluster.anywhere("acknowledge", f"{digest},{'0' * 15}"), 2, "0" * 15)
    assert cluster.approvals == []


@pytest.mark.parametrize("method", ["GET", "POST"])
def test_a_tenant_is_told_who_may_approve(cluster, method):
    digest = cluster.hold()
    cluster.stored.forbidden = {method}

    assert complains(cluster.anywhere("acknowledge", digest), 5, "ConfigMaps", "pic")


def test_a_refusal_is_shown_and_can_be_approved(cluster):
    cluster.publisher.ingresses()
    cluster.publish("--config", "maxRemovals=0", "--config", "ingressClasses=none")

    code, out, _ = cluster.anywhere("status")
    digest = out.partition("pic acknowledge ")[2].split()[0]

    assert (code, len(digest)) == (6, 12)
    assert says(out.split("\n\n")[1], digest, varying={digest: "<digest>"})
    assert (cluster.anywhere("acknowledge", digest)[0], cluster.approvals) == (0, [digest])


def test_a_move_that_a_warning_offers_can_be_approved(cluster):
    rival = ingress("copy", SHOP)
    cluster.publisher.ingresses(ingress("shop", SHOP, namespace="team"), rival)
    cluster.publish()

    lines = cluster.anywhere("status")[1].splitlines()
    line = next(it for it in lines if it.startswith("To approve"))

    assert prints(cluster.anywhere(*line.split()[-2:]), 0, SHOP, "prod")


def offer_and_hold(cluster):
    shop = ingress("shop", SHOP, namespace="team")
    cluster.publisher.ingresses(ingress("web", HOST), shop, ingress("copy", SHOP))
    cluster.publish()


@pytest.mark.parametrize("command", ["status", "status -o json", f"explain {SHOP}"])
def test_each_place_shows_only_the_way_to_approve_that_works_there(cluster, command):
    offer_and_hold(cluster)

    def ways(result):
        return set(re.findall(r"\S*acknowledge(?=\s)", result[1]))

    assert ways(cluster.anywhere(*command.split())) == {"acknowledge"}
    assert ways(cluster.in_project(*command.split(), PIC_WATCHER="true")) == {"acknowledge"}
    assert ways(cluster.in_project(*command.split())) == {"--acknowledge"}


def test_only_the_remedy_of_the_last_run_is_an_offer_and_not_its_text(cluster):
    first, second, quoted = "a" * 12, "b" * 12, "c" * 12
    cluster.publish(PIC_LAST_ERROR=f"--acknowledge {quoted}", PIC_LAST_DIGEST=f"{first},{second}")

    assert document.load(cluster.content).offers.keys() == {first, second}
    assert cluster.anywhere("acknowledge", f"{first},{second}")[0] == 0
    assert cluster.approvals == [first, second]


@pytest.mark.parametrize("forbidden", [set(), {"GET"}], ids=["no watcher", "no permission"])
def test_a_project_without_a_watcher_is_pointed_to_its_own_command(cluster, forbidden):
    cluster.stored.forbidden = forbidden

    assert "pic up --acknowledge 0a" in cluster.in_project("acknowledge", "0a")[2]
    assert "pic up" not in cluster.in_project("acknowledge", "0a", PIC_WATCHER="true")[2]
    assert "pic up" not in cluster.anywhere("acknowledge", "0a")[2]


def test_a_missing_site_of_the_chart_is_not_to_be_made_in_the_dashboard(cluster):
    chart = json.dumps({"namespace": "pic", "secret": "key", "sites": ["gone"]})
    cluster.publish("--config", "defaultTunnel=gone", PIC_CHART=chart)

    for words in (["status"], ["explain", HOST]):
        out = cluster.anywhere(*words)[1]
        assert ("pods of pic and of newt" in out, "dashboard" in out) == (True, False)


def test_the_error_of_the_last_run_fails_the_status_and_controls_no_terminal(cluster):
    cluster.publish(PIC_LAST_ERROR="the stack is locked\x1b[2J")

    code, out, _ = cluster.anywhere("status")

    assert (code, "the stack is locked" in out, "\x1b" in out) == (6, True, False)


@pytest.mark.parametrize("command", ["status", f"explain {HOST}"])
def test_an_unread_pangolin_is_not_an_empty_one(cluster, command):
    cluster.publisher.server.forbid("listResources")
    assert cluster.publish()[0] == 6

    code, out, err = cluster.anywhere(*command.split())

    assert (code, "listResources" in out, "listResources" in err) == (5, True, True)


@pytest.mark.parametrize("command", ["status", f"explain {HOST}"])
def test_a_status_that_is_not_renewed_is_no_success(cluster, command):
    cluster.hold()
    cluster.wait(3 * 86_400)

    code, _, err = cluster.anywhere(*command.split())

    assert code == 5
    assert says(err, "3 days", "kubectl -n pic")


def test_a_watcher_that_is_too_busy_to_renew_its_status_gets_an_approval(cluster):
    digest = cluster.hold()
    cluster.wait(3 * 86_400)

    assert (cluster.anywhere("acknowledge", digest)[0], cluster.approvals) == (0, [digest])


def test_an_unpublished_digest_needs_the_name_of_one_among_several_watchers(cluster):
    digest = "0" * 16
    cluster.publish()
    cluster.presence("lab").announce("pid 2")

    assert complains(cluster.anywhere("acknowledge", digest), 2, "--stack", "lab, prod")
    code, out, err = cluster.anywhere("acknowledge", digest, "--stack", "lab")

    assert (code, [*cluster.stored.named("approval")]) == (0, [f"pic-lab-approval-{digest}"])
    assert says(out + err, digest, "lab", "not published")


@pytest.mark.parametrize("command", ["status", f"acknowledge {'0' * 16}"])
@pytest.mark.parametrize("is_killed", [False, True], ids=["uninstalled", "killed"])
def test_a_young_status_of_a_watcher_that_has_stopped_is_no_success(cluster, command, is_killed):
    cluster.publish()
    if is_killed:
        cluster.publisher.api.time += 100
    else:
        cluster.presence().withdraw()

    code, _, err = cluster.anywhere(*command.split())

    assert code == 5
    assert says(err, "namespace pic", "not running")


@pytest.mark.parametrize("command", ["status", f"explain {HOST}"])
def test_an_unread_pangolin_does_not_hide_that_the_watcher_has_stopped(cluster, command):
    cluster.publisher.server.forbid("listResources")
    cluster.publish()
    cluster.presence().withdraw()

    code, out, err = cluster.anywhere(*command.split())

    assert (code, "listResources" in out, "not running" in err) == (5, True, True)


def test_an_unknown_host_names_the_age_of_the_status(cluster):
    cluster.publish()

    assert complains(cluster.anywhere("explain", "wob.example.com"), 2, HOST, "0 s")


def test_a_watcher_elsewhere_is_named_in_each_command(cluster):
    cluster.hold()
    cluster.stored.objects = {
        path.replace("/pic/", "/edge/"): it for path, it in cluster.stored.objects.items()
    }

    assert complains(cluster.anywhere("status"), 2, "pic init", "--watcher")
    assert "pic acknowledge --watcher edge " in cluster.in_project("status", "--watcher", "edge")[1]


def test_several_stacks_need_a_name_except_to_approve(cluster):
    digest = cluster.hold()
    cluster.add_stack("lab")
    cluster.publish("--stack", "lab", "--config", "stackId=0b0b0b0b")

    assert complains(cluster.anywhere("status"), 2, "--stack", "lab, prod")
    assert complains(cluster.anywhere("status", "--watcher=pic", "-s", "test"), 2, "lab, prod")
    assert "stack lab" in cluster.anywhere("status", "--stack", "lab")[1]
    assert cluster.anywhere("acknowledge", digest)[0] == 0
    assert [*cluster.stored.named("approval")] == [f"pic-prod-approval-{digest}"]


@pytest.mark.parametrize(
    ("words", "fact"),
    [
        (("status", "--config", "pangolinUrl=https://api.example.com"), "pangolinUrl"),
        (("explain", HOST, "--snapshot", "prod.json"), "files"),
    ],
    ids=["setting", "file"],
)
def test_flags_that_would_change_the_answer_are_refused(cluster, words, fact):
    assert complains(cluster.anywhere(*words, "--watcher", "pic"), 2, fact)


@pytest.mark.parametrize(
    "change",
    [
        lambda content: content[:20],
        lambda _: lzma.compress(b'{"version": 2}'),
        lambda it: lzma.compress(lzma.decompress(it).replace(b'"ready"', b'"sleeping"')),
    ],
    ids=["cut", "later format", "later word"],
)
def test_a_status_that_pic_cannot_read_is_an_error(cluster, change):
    cluster.publish()
    cluster.rewrite(change)

    code, out, err = cluster.anywhere("status", "--watcher", "pic")

    assert (code, out, "version of pic" in err) == (5, "", True)


def test_explanations_that_do_not_fit_are_left_out(cluster):
    cluster.publish()
    cluster.rewrite(lambda content: document.dump(document.load(content), len(content) - 1))

    assert HOST in cluster.anywhere("status")[1]
    assert complains(cluster.anywhere("explain", HOST), 2, "kubectl -n pic exec")


def test_publishing_needs_a_register_that_pic_may_write(cluster):
    cluster.stored.forbidden = {"PATCH"}

    assert complains(cluster.publish(), 5, "pic", "forbidden")
    assert complains(cluster.publish("--config", "registerNamespace="), 2, "pic:registerNamespace")


def test_the_status_says_once_why_a_target_was_not_read(cluster):
    cluster.publisher.server.store.keys.clear()
    cluster.publish()
    (gap,) = document.load(cluster.content).shown.unread

    cluster.publish(**{ERROR_VARIABLE: str(gap.error)})

    assert cluster.anywhere("status")[1].count(str(gap.error)) == 1
