"""Tests what a plain `pulumi up` records, so that a later run knows whether its lock is dead."""

import os
from pathlib import Path

from pic.backend import processes
from pic.core import private_folder
from tests.support.api import Api, fill_cluster, ingress
from tests.support.programs import RunProgram
from tests.support.wording import says


def test_a_program_without_a_cli_above_it_records_nothing(
    api: Api, run: RunProgram, tmp_path: Path
) -> None:
    fill_cluster(api, [ingress("web", "a.example.com")])
    assert processes.find_parent_cli(os.getppid()) == 0

    assert run(PIC_RUNTIME_DIR=str(tmp_path)).error is None

    assert not private_folder.locate({"PIC_RUNTIME_DIR": str(tmp_path)}).exists()


def test_a_backend_that_cannot_be_read_stops_no_program(api: Api, run: RunProgram) -> None:
    fill_cluster(api, [ingress("web", "a.example.com")])

    registered = run({"pic:keepHistory": "2"}, PULUMI_BACKEND_URL="s3://[secret")

    [(level, text), (_, about_history)] = registered.log
    assert (registered.error, level, "secret" in text + about_history) == (None, "INFO", False)
    assert says(text)
