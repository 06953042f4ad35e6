"""Tests what in a state is not pic's, and when a state is damaged."""

import json
import re
from pathlib import Path

import pytest

from pic.backend import obstacles, state
from pic.backend.obstacles import Obstacles
from pic.core.errors import EngineError, RefusedError
from pic.engine.declare import stack_outputs
from pic.engine.outcome.events import Outcome
from pic.model.names import BUCKET_TYPE as CONFIG_MAP
from pic.model.resource_types import PUBLIC_TYPE
from tests.support.deployed import TYPE
from tests.support.fake_cli import CliAnswer, FakeCli, empty_program, error_of, make_engine
from tests.support.states import (
    CLUSTER,
    DEFAULT,
    NAMESPACE,
    OF_PIC,
    PANGOLIN,
    Entry,
    entry,
    export,
    file,
    provider,
    stack,
)
from tests.support.wording import says

MINE = provider("kubernetes", "mine")
REPAIR = "pulumi state repair --stack prod --yes"
FILE = ".pulumi/stacks/pic/prod.json"
OF_USERS = [
    [NAMESPACE],
    [{**NAMESPACE, "delete": True}],
    [entry("aws:s3/bucket:Bucket", "backups")],
    [entry("my:index:Component", "a.example.com")],
    [entry(CONFIG_MAP, "settings", CLUSTER)],
    [entry(CONFIG_MAP, "register-b", DEFAULT)],
    [entry(CONFIG_MAP, "register-of-mine", CLUSTER)],
    [entry(TYPE, "mine.example.com", DEFAULT, id="prod/mine")],
    [MINE, entry(TYPE, "mine.example.com", MINE, id="prod/mine")],
    [provider("pihole", "mine", clusterId="c")],
    [provider("aws", "default-region")],
]


@pytest.mark.parametrize("entries", OF_USERS)
def test_what_pic_does_not_declare_is_an_obstacle_and_nothing_else(entries: list[Entry]) -> None:
    found = state.parse(export(stack(), *OF_PIC, DEFAULT, *entries))

    assert found.obstacles == Obstacles(tuple(sorted(it["urn"] for it in entries)))
    assert found == state.parse(export(stack(), *OF_PIC))


@pytest.mark.parametrize("entries", OF_USERS)
@pytest.mark.parametrize("has_file", [True, False])
def test_a_run_with_nothing_to_do_sees_it_too_in_any_backend(
    tmp_path: Path, entries: list[Entry], *, has_file: bool
) -> None:
    used = [DEFAULT] if DEFAULT["urn"] in str(entries) else []
    every = (stack(), *OF_PIC, *used, *entries)
    folder = tmp_path / ".pulumi" / "stacks" / "pic"
    folder.mkdir(parents=True)
    (folder / "prod.json").write_text(file(*every))
    url = f"file://{tmp_path}" if has_file else "https://pulumi.example"
    cli = FakeCli(CliAnswer(json.dumps(export(*every))))
    engine = make_engine(cli, {"PULUMI_BACKEND_URL": url})

    engine.prefetch_outputs()

    assert engine.read_obstacles() == Obstacles(tuple(sorted(it["urn"] for it in entries)))
    assert (engine.read_outputs(), len(cli.command_lines)) == (
        {"digest": "d"},
        0 if has_file else 1,
    )


def test_a_state_of_pic_alone_is_not_decoded() -> None:
    content = file(stack(), *OF_PIC).encode()

    assert obstacles.is_plain(content, {"digest": "d"})
    assert not obstacles.is_plain(content, {"digest": "d", "url": ""})


def test_the_name_or_the_provider_of_pic_makes_nothing_pics() -> None:
    cluster = provider("kubernetes", "cluster")
    bucket = entry(CONFIG_MAP, "register-a", cluster)
    imported = entry(PUBLIC_TYPE, "mine", PANGOLIN, inputs={"host": "mine.example.com"})

    found = obstacles.find([stack(), cluster, bucket, PANGOLIN, imported])

    assert found.resources == (bucket["urn"], imported["urn"], cluster["urn"])


def test_every_output_of_pic_is_known() -> None:
    assert {*stack_outputs.BOOKKEEPING, "resources"} <= obstacles.OUTPUTS


def test_the_refusal_names_resources_and_outputs_and_the_way() -> None:
    found = obstacles.find([stack(url="x"), *OF_PIC, DEFAULT, NAMESPACE])

    kind, message = error_of(lambda: found.require_none("prod"))

    assert kind is RefusedError
    assert says(
        message, "kubernetes:core/v1:Namespace", "database", "url", "pulumi up --stack prod"
    )


def test_a_long_refusal_counts_the_rest() -> None:
    found = Obstacles(outputs=tuple(map(str, range(23))))

    _, message = error_of(lambda: found.require_none("prod"))

    assert re.findall(r"\d+", message) == [*map(str, range(20)), "3"]
    assert says(message)


def test_a_state_without_its_stack_gets_the_remedy() -> None:
    kind, message = error_of(lambda: obstacles.find(OF_PIC).require_none("prod"))

    assert kind is EngineError
    assert says(message, "cluster", REPAIR)


@pytest.mark.parametrize(
    ("complaint", "remedy"),
    [
        (
            "error: The Pulumi CLI encountered a snapshot integrity error.\ngoroutine 1 [running]",
            REPAIR,
        ),
        ("error: failed to load checkpoint: unexpected EOF", FILE),
        ("error: failed to load checkpoint: place 1: unexpected end of JSON input", FILE),
    ],
    ids=["integrity", "EOF", "JSON"],
)
def test_a_complaint_of_the_cli_about_the_state_becomes_a_remedy(
    complaint: str, remedy: str
) -> None:
    answer = CliAnswer(err=complaint, code=255)
    engine = make_engine(FakeCli(answer, answer))

    [(kind, message)] = {error_of(engine.read_state), error_of(lambda: engine.up(empty_program))}

    assert kind is EngineError
    assert says(message, "prod", remedy)


def test_every_step_of_the_engine_is_counted() -> None:
    same_name = entry(CONFIG_MAP, "database")
    outcome = Outcome(
        steps={"delete": [it["urn"] for it in (stack(), *OF_PIC, NAMESPACE, same_name)]}
    )

    assert (outcome.changed, outcome.bookkeeping) == ({"delete": 5}, {"delete": 6})


def test_a_lost_folder_of_the_state_has_a_next_step():
    complaint = 'error: unable to open state directory "file://state": no such file or directory'
    assert "mkdir state" in obstacles.diagnose_complaint("prod", complaint)[1]


def test_a_lock_that_cannot_be_written_is_explained():
    cause = "write /state/.pulumi/locks/organization/pic/prod/1.json.attrs: no space left on device"
    complaint = f"2 errors occurred:\n    1) {cause}\n    2) Unknown"

    assert obstacles.diagnose_complaint("prod", complaint)[0].endswith(f"({cause})")


def test_a_state_that_cannot_be_written_is_explained() -> None:
    complaint = (
        'write ".pulumi/meta.yaml": blob (key ".pulumi/meta.yaml") (code=Unknown): mkdir'
        " /state/.pulumi: permission denied"
    )

    assert says(obstacles.diagnose_complaint("prod", complaint), "/state/.pulumi", "volume")
