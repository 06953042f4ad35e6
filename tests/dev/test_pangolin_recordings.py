"""The simulated Pangolin answers as the real ones did; `make record-pangolin` records one."""

import json
from pathlib import Path

import pytest

from dev.pangolin_api import PROFILES, V1_18, V1_29, Pangolin, Version, label
from dev.pangolin_api.messages import Row
from dev.pangolin_api.real import Real
from dev.pangolin_api.recording import EMAIL, ROLE, SCRIPTS, differences, record

FOLDER = Path(__file__).parent / "recordings"
RECORDINGS = sorted(file for name in SCRIPTS for file in FOLDER.glob(f"{name}-*.jsonl"))


def read(file: Path) -> list[Row]:
    return [json.loads(line) for line in file.read_text().splitlines()]


def profile_of(file: Path) -> Version:
    major, minor, *_ = file.stem.partition("-")[2].split(".")
    return max(it for it in PROFILES if it <= (int(major), int(minor)))


@pytest.mark.parametrize("file", RECORDINGS, ids=lambda file: file.stem)
def test_a_profile_gives_the_answers_of_its_real_pangolin(file: Path) -> None:
    assert list(differences(read(file), profile_of(file))) == []


def test_another_profile_does_not_pass_for_it() -> None:
    [file] = [it for it in RECORDINGS if it.stem == "pangolin-1.22.0"]

    told = {difference.partition(": ")[2] for difference in differences(read(file), V1_18)}

    assert {
        "/answer/data/sso is null, but true in the simulator",
        "/answer/data/resources/0/sso is 1, but true in the simulator",
        "/status is 201, but 409 in the simulator",
    } <= told


@pytest.mark.slow
@pytest.mark.parametrize("file", RECORDINGS, ids=lambda file: file.stem)
def test_a_recording_is_of_the_present_script_and_keeps_no_secret(file: Path) -> None:
    with Pangolin(version=profile_of(file)) as server:
        server.store.role("home", ROLE)
        server.store.user("home", EMAIL)
        url = server.integration_url if server.version >= V1_29 else server.url
        recorded = record(Real(url, "home", server.key), SCRIPTS[file.stem.partition("-")[0]])

    assert recorded == read(file), f"record {label(profile_of(file))} again"
    assert not any(it in json.dumps(recorded) for it in (server.key, "token-of"))
    assert (server.store.resources, server.store.private) == ({}, {})
