"""A line in Pi-hole has one keeper, and pic says truly who that is and what it has done."""

from itertools import count

import pytest

from dev.harness.faults import Fault
from pic.engine.declare import plan_messages
from pic.model.notices import Level, Notice, Reason, Ref
from pic.model.register import choose_bucket
from pic.report.layout import groups
from tests.histories import watching
from tests.support.rebuilding import IP, NEW_CLUSTER, host, new_lab
from tests.support.wording import says

HOST, OTHER_IP = "a.example.com", "192.168.0.10"
POD_ID = "0b0b0b0b"
slow = pytest.mark.slow


@pytest.fixture
def lab():
    with new_lab() as lab:
        for_pangolin = ("controllers", "gateways", "sources")
        lab.settings = {key: lab.settings[key] for key in lab.settings.keys() - set(for_pangolin)}
        lab.settings |= {"targets": ["pihole"], "stackId": "0a0a0a0a"}
        for word in "ab":
            lab.expose(word, "controller", dns=True, enabled="false")
        yield lab


def list_lines(lab):
    return [line for line in lab.pihole.lines if f" {HOST}" in line]


def find_keeper(lab):
    [line] = list_lines(lab)
    return line.rpartition(".")[2]


def ask_pod(lab, *words, **settings):
    """Run a second stack of the cluster, as the pod from three variables is."""
    lab.site.pause(seconds=10)
    return lab.site.ask("pihole", lab.settings | {"stackId": POD_ID} | settings, *words)


def deploy_pod(lab, **settings):
    return ask_pod(lab, "up", "--yes", **settings)


@pytest.mark.parametrize("address", [IP, pytest.param(OTHER_IP, marks=slow)])
def test_a_line_that_was_taken_over_goes_with_its_ingress(lab, address):
    lab.settings |= {"piholeTakeOver": "all"}
    lab.pihole.lines = [f"{address} {HOST}"]
    lab.up()

    lab.delete("a")

    assert (lab.up().code, list_lines(lab)) == (0, [])


def test_the_log_of_pulumi_up_names_each_line_that_it_takes_over():
    about = Ref("Ingress", "red", "nas")
    notices = [Notice(Reason.RECORD_TAKEN_OVER, about, "taken", f"n{at}.lan") for at in range(60)]

    logged = plan_messages._list_notices(notices, Level.WARNING)  # noqa: SLF001 - needs no plan

    assert [level for level, line in logged if "taken" in line] == [Level.WARNING] * 60


def test_a_deployment_names_each_line_that_it_takes_over_once(lab):
    words = [f"n{number}" for number in range(groups.FEW + 2)]
    for word in words:
        lab.expose(word, "controller", dns=True, enabled="false")
    lab.pihole.lines = [f"{(IP, OTHER_IP)[at % 2]} {host(word)}" for at, word in enumerate(words)]

    run = lab.up(piholeTakeOver="all")

    assert [word for word in words if f"Pi-hole has {host(word)} with" not in run.err] == []
    assert (run.code, "RecordTakenOver" in lab.up(piholeTakeOver="all").err) == (0, False)


@slow
@pytest.mark.parametrize(
    ("mode", "lines"),
    [
        ("none", [f"{IP} {HOST}"]),
        ("pic", [f"{IP} {HOST}"]),
        ("all", [f"{IP} {HOST} nas"]),
        ("all", [f"{IP} {HOST}", f"{OTHER_IP} {HOST}"]),
        ("all", [f"{IP} {HOST}", f"{IP} {HOST} # the printer needs it"]),
    ],
)
def test_a_right_line_that_the_setting_does_not_cover_stays(lab, mode, lines):
    lab.settings |= {"piholeTakeOver": mode}
    lab.pihole.lines = list(lines)
    lab.up()
    assert lab.up().out.startswith("Nothing else to do")

    lab.delete("a")

    assert (lab.up().code, list_lines(lab)) == (0, lines)


@slow
def test_a_pod_after_pic_up_names_the_setting_that_lets_it_keep_the_records(lab):
    lab.up()

    log = ask_pod(lab, "up", "--yes", "--log-format", "text")
    status = ask_pod(lab, "status")

    assert "piholeTakeOver" in log.out + log.err
    assert (status.code, says(status.out, HOST, "piholeTakeOver")) == (0, True)
    deploy_pod(lab, piholeTakeOver="pic")
    lab.delete("a")
    assert (deploy_pod(lab, piholeTakeOver="pic").code, list_lines(lab)) == (0, [])


@slow
def test_two_stacks_with_the_setting_come_to_rest_for_good(lab):
    lab.settings |= {"piholeTakeOver": "pic"}
    lab.up()
    deploy_pod(lab)
    lab.up()
    lab.site.pause(days=400)
    # An expired entry of the register goes when its bucket is next written.
    words = (f"n{number}" for number in count())
    neighbour = next(word for word in words if choose_bucket(host(word)) == choose_bucket(HOST))
    lab.expose(neighbour, "controller", dns=True, enabled="false")
    lab.up()
    deploy_pod(lab)
    writes = lab.pihole.writes

    assert (lab.up().code, deploy_pod(lab).code) == (0, 0)

    assert (lab.pihole.writes, find_keeper(lab)) == (writes, POD_ID)
    assert says(lab.pic("status").out, HOST, "has claimed", "delete the line")
    lab.pihole.lines = [line for line in lab.pihole.lines if f" {HOST}" not in line]
    assert (lab.up().code, find_keeper(lab)) == (0, "0a0a0a0a")


@slow
def test_a_take_over_that_pihole_has_refused_is_tried_again(lab):
    lab.up()
    lab.pihole.inject(Fault("answer", method="PUT", status=400, times=9))
    lab.pihole.inject(Fault("answer", method="PATCH", status=400, times=9))
    assert deploy_pod(lab, piholeTakeOver="pic").code != 0
    lab.pihole.heal()

    assert (deploy_pod(lab, piholeTakeOver="pic").code, find_keeper(lab)) == (0, POD_ID)


@slow
def test_a_stack_of_another_cluster_keeps_what_it_has_taken(lab):
    lab.settings |= {"piholeTakeOver": "pic"}
    lab.up()
    taken = f"{IP} {HOST} # k8s:12345678.0c0c0c0c"
    lab.pihole.lines = [taken if f" {HOST}" in line else line for line in lab.pihole.lines]

    assert (lab.up().code, lab.up().code, list_lines(lab)) == (0, 0, [taken])


@slow
def test_a_rebuilt_cluster_takes_its_old_lines(lab):
    lab.up()
    lab.rebuild(NEW_CLUSTER)
    lab.expose("a", "controller", dns=True, enabled="false")

    lab.up(piholeTakeOver="pic")

    assert list_lines(lab) == [f"{IP} {HOST} # k8s:{NEW_CLUSTER[:8]}.0a0a0a0a"]


@slow
def test_a_line_that_a_user_has_replaced_is_not_reported_as_deleted(lab):
    lab.up()
    own = f"{OTHER_IP} {HOST}"
    lab.pihole.lines = [own if f" {HOST}" in line else line for line in lab.pihole.lines]

    run = lab.up("--log-format", "text")

    assert ("deleted" in run.out + run.err, list_lines(lab)) == (False, [own])


@slow
def test_a_real_deletion_is_reported(lab):
    lab.up()
    lab.delete("a")

    run = lab.up("--log-format", "text")

    assert ("1 deleted" in run.out + run.err, "dns record deleted" in run.err) == (True, True)


@slow
def test_a_record_from_a_backup_of_pihole_is_held_for_that_reason(lab):
    lab.up()
    backup = lab.pihole.lines
    lab.delete("a")
    lab.up()
    lab.pihole.lines = backup

    run = lab.up()

    assert (run.code, says(run.out, HOST, "restored from a backup")) == (8, True)


@slow
@pytest.mark.parametrize("is_down", [False, True], ids=["up", "down"])
def test_the_publisher_has_the_records_of_the_last_run_without_a_login(lab, is_down):
    def deploy():
        return lab.site.up("prod", lab.settings, full=False)

    watcher = watching.Watcher(lab.site, "prod", lab.settings, deploy)
    watcher.work("whole")
    if is_down:
        lab.pihole.inject(Fault("answer", status=500, times=99))
        watcher.work("whole")
    lab.pihole.log.clear()

    with watcher.publishing():
        run = lab.pic("status", "--publish")

    assert (run.code, lab.pihole.log) == (6 if is_down else 0, [])
