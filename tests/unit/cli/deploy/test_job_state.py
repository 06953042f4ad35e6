"""Tests which state `pic drift` compares with if a schedule deploys the stack."""

import base64
import lzma

import pytest

from pic.cluster.stored_state import make_state_name
from pic.run import stack_config
from tests.support import states
from tests.support.api import Answer, fill_cluster, live_object
from tests.support.deployed import TYPE, B, make_state, wanted
from tests.support.fakes import HOST, FakeEngine, run_pic
from tests.support.wording import says

WORKFLOW = ".github/workflows/pic-schedule-prod.yml"


def write_schedule(root, flags, path=WORKFLOW):
    (root / path).parent.mkdir(parents=True, exist_ok=True)
    (root / path).write_text(f"run: python -m pic.cli.schedule --stack=prod {flags}\n")


def pack(text):
    packed = base64.b64encode(lzma.compress(text.encode())).decode()
    return Answer({"binaryData": {"checkpoint.json.xz": packed}})


def answer_state(api, root, answer):
    name = make_state_name("prod", stack_config.load(root, "prod", (), {}).settings.stack_id)
    api.set_answers(f"/api/v1/namespaces/jobs/configmaps/{name}", answer)


@pytest.fixture(autouse=True)
def _deployed(api, root, engines):
    """The job has deployed a host with a login. The project's state has only a former host."""
    live = live_object(HOST)
    live["spec"]["httpConfig"]["sso"] = True
    fill_cluster(api, [], live)
    key = "{namespace}/{name}".format_map(live["metadata"])
    hooks = {"BeforeDelete": ["pic:before-delete"]}
    host = states.entry(TYPE, HOST, states.CLUSTER, id=key, inputs=live, resourceHooks=hooks)
    answer_state(api, root, pack(states.file(states.stack(), states.CLUSTER, host)))
    engines(FakeEngine(root, {}, make_state(wanted(B))))
    write_schedule(root, "--state-namespace=jobs")


@pytest.mark.parametrize("path", [WORKFLOW, "pic-schedule-prod.gitlab-ci.yml"])
@pytest.mark.parametrize("value", ["=jobs", " jobs", '="jobs" --full', " \\\n  jobs"])
def test_what_the_job_has_deployed_is_no_drift(root, capsys, path, value):
    (root / WORKFLOW).unlink()
    write_schedule(root, f"--state-namespace{value}", path)

    assert run_pic(capsys, "drift", "--expect-no-changes")[0] == 0


def test_a_login_that_was_removed_since_is_found(api, capsys):
    fill_cluster(api, [], live_object(HOST))

    code, out, err = run_pic(capsys, "drift")

    assert (code, HOST in out, B in out) == (7, True, False)
    assert says(err, "jobs/pic-state-")


@pytest.mark.parametrize("flags", ["", "# --state-namespace=jobs"])
def test_the_former_state_of_a_job_with_a_shared_backend_is_ignored(root, capsys, flags):
    write_schedule(root, flags)

    _, out, err = run_pic(capsys, "drift")

    assert (B in out, err) == (True, "")


def test_the_state_of_the_project_counts_until_the_job_has_saved_one(api, root, capsys):
    answer_state(api, root, Answer({}, 404))

    _, out, err = run_pic(capsys, "drift")

    assert B in out
    assert says(err, "jobs/pic-state-")


@pytest.mark.parametrize(
    "answer",
    [
        Answer({"message": "forbidden"}, 403),
        Answer({}),
        pack("text"),
        pack('{"checkpoint": {"latest": {"resources": 1}}}'),
    ],
    ids=["forbidden", "empty", "no JSON", "malformed"],
)
def test_nothing_is_compared_with_an_unread_state(api, root, capsys, answer):
    answer_state(api, root, answer)

    code, out, err = run_pic(capsys, "drift")

    assert (code, out) == (5, "")
    assert says(err, "jobs/pic-state-")


@pytest.mark.parametrize("value", ["${{ vars.PLACE }}", "jobs-$PLACE"], ids=["whole", "part"])
def test_a_namespace_from_a_variable_is_not_guessed(root, capsys, value):
    write_schedule(root, f"--state-namespace={value}")

    code, out, err = run_pic(capsys, "drift")

    assert (code, out) == (2, "")
    assert says(err, WORKFLOW)
