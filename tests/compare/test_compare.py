import base64
import lzma
import shutil

from dev.harness.workspace import ROOT
from tests.compare import differences, inputs, journeys, recorder, recording

RUN = ["pic diff", "exit code 0\nshop.example.com"]


def test_equal_transcripts_have_no_difference():
    assert list(differences.between([RUN], [RUN])) == []


def test_a_difference_names_its_command_and_both_lines():
    changed = ["pic diff", "exit code 3\nshop.example.com"]

    assert list(differences.between([RUN, RUN], [RUN, changed])) == [
        ("2. pic diff", ["@@ -1,2 +1,2 @@", "-exit code 0", "+exit code 3", " shop.example.com"])
    ]


def test_a_command_that_only_one_side_runs_is_the_last_difference():
    ((_, lines),) = differences.between([["pic up", ""], RUN], [RUN])

    assert [it[:7] for it in lines] == ["-pic up", "+pic di"]


def test_a_transcript_that_ends_early_differs():
    assert len(list(differences.between([RUN, RUN], [RUN]))) == 1


def test_a_crash_of_both_sides_is_no_agreement():
    crash = ["crash", "KeyError: 'host'"]

    assert [it for _, it in differences.between([crash], [crash])] == [["KeyError: 'host'"]]


def test_a_long_line_is_cut_down_to_the_place_where_it_differs():
    lines = [f"{sign}{'a' * 500}{word}{'z' * 500}" for sign, word in (("-", "old"), ("+", "new"))]

    old, new = differences.shortened(lines, most=2)

    assert ("old" in old, "new" in new, len(old)) == (True, True, differences.WIDTH + 1)


def test_the_file_name_of_a_transcript_changes_with_its_input():
    assert recording.file_name({"steps": "a"}) == recording.file_name({"steps": "a"})
    assert recording.file_name({"steps": "a"}) != recording.file_name({"steps": "b"})


def test_a_secret_in_a_request_becomes_a_digest_of_its_value():
    sent = '{"password": "%s", "pincode": null, "headers": [{"name": "Key", "value": "%s"}]}'

    first, second = (recorder.masked(sent % (it, it)) for it in ("hunter2", "hunter3"))

    assert "hunter" not in first + second
    assert '"pincode": null' in first
    assert first != second


def test_a_stored_status_is_recorded_as_text_apart_from_its_request(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(ROOT))
    content = base64.b64encode(lzma.compress(b'{"version": 1}')).decode()
    transcript = recorder.Transcript(tmp_path)

    transcript.add_requests(["pic", "status"], [f'PUT "{content}"'])

    assert [text for _, text in transcript.sections] == ['PUT "<status>"', '{\n "version": 1\n}']


def test_the_metrics_of_a_command_are_recorded(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(ROOT))
    transcript = recorder.Transcript(tmp_path)

    with recorder.note_plans(transcript):
        recorder.record_cluster(journeys.job([journeys.host("a"), ["plan"]]), tmp_path, transcript)

    samples = dict(transcript.sections)["the metrics"].splitlines()
    assert "pic_hosts {'target': 'pangolin-api', 'state': 'declared'} 1" in samples


def test_a_key_of_a_body_that_the_server_tolerates_is_a_difference(tmp_path):
    changed = tmp_path / "changed"
    shutil.copytree(ROOT / "pic", changed / "pic")
    for name in ("dev", "tests"):
        (changed / name).symlink_to(ROOT / name)
    for target, old, new in (
        ("pangolin_api", '"enabled": rule.enabled,', ""),
        ("pihole", '"/api/auth", {"password"', '"/api/auth", {"totp": None, "password"'),
    ):
        files = (changed / "pic/targets" / target / "client").glob("*.py")
        path = next((it for it in files if old in it.read_text()), None)
        assert path, f"no client has {old} any more, so choose another key"
        path.write_text(path.read_text().replace(old, new))
    job = journeys.job([journeys.host("a", rules="[deny path /x]", dns="10.0.0.1"), journeys.UP])
    sides = [(ROOT, tmp_path / "first"), (changed, tmp_path / "second")]

    recording.record([job], sides, workers=1)

    transcripts = (recording.read(folder / recording.file_name(job)) for _, folder in sides)
    ((title, lines),) = differences.between(*transcripts)
    added = {it.split()[1].rpartition("/")[2] for it in lines if it.startswith("+")}
    assert (title, added) == ("3. the requests of pic up", {"rule", "auth"})


def test_two_recordings_of_the_checkout_are_equal(tmp_path):
    """This also shows that the recorder still fits the harnesses of the tests."""
    wanted = "scenarios/register-decides-before-age", "reviews/outside-", "histories/"
    wanted += "journeys/doctor/1.27", "journeys/batches/v6"
    jobs = [make() for name, make in inputs.every(1, 1) if name.startswith(wanted)]
    folders = [tmp_path / "first", tmp_path / "second"]

    recording.record(jobs, [(ROOT, it) for it in folders], workers=1)

    for job in jobs:
        first, second = (recording.read(it / recording.file_name(job)) for it in folders)
        assert first
        assert list(differences.between(first, second)) == []
