"""Runs `pic plan --offline` on inputs that other tools got wrong, one YAML file each.

A case has `manifests`, or `files` by path, and perhaps `settings` and `args`. Without `args`, its
files are all there is. `expect` names only what the case is about:

    resources   by host; a map matches on the keys that it has, and null means absent
    records     by host, an address or several
    only        false allows other hosts too; those in `absent` must still be missing
    notices     each must be there; `mentions` is looked for in its message
    noNotices   reasons that must not be there
    stderr      texts that must be said, there or in a notice
    refusal     the run fails: `settings`, or its `exit` and what it `mentions`

`mentions` and `stderr` hold names and numbers, never pic's own words. The messages that they are
looked for in are compared with tests/expected. With `samePlanAs`, the whole plan equals that of
another case.
"""

import json
from pathlib import Path
from typing import Any

import pytest
import yaml

from pic.cli import main
from tests.support.wording import says

HERE = Path(__file__).parent
EXPECTED = {"resources", "records", "only", "absent", "notices", "noNotices", "stderr", "refusal"}
Json = dict[str, Any]


def listed(value: Any) -> list[Any]:
    return [value] if isinstance(value, str) else list(value or ())


def run(case: Json, folder: Path, capsys: pytest.CaptureFixture[str]) -> tuple[int, str, str]:
    for name, text in (case.get("files") or {"manifests.yaml": case["manifests"]}).items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, encoding="utf-8")
    given = folder if "files" in case else folder / "manifests.yaml"
    words = ["plan", "--offline", "--manifests", str(given), "--output", "json"]
    for key, value in (case.get("settings") or {}).items():
        words += ["--config", f"{key}={value if isinstance(value, str) else json.dumps(value)}"]
    code = main.main([*words, *case.get("args", ["--complete"])], {})
    return code, *capsys.readouterr()


def part(found: Any, wanted: Any) -> Any:
    """Return as much of a value as the expectation names."""
    if isinstance(wanted, dict) and isinstance(found, dict):
        return {key: part(found.get(key), it) for key, it in wanted.items()}
    return found


def fits(notice: Json, wanted: Json) -> bool:
    has = {**notice, "object": "{namespace}/{name}".format(**notice["object"])}
    rest = {key: value for key, value in wanted.items() if key != "mentions"}
    is_said = all(text in notice["message"] for text in listed(wanted.get("mentions")))
    return is_said and part(has, rest) == rest


def check(plan: Json, expect: Json, errors: str) -> None:
    resources = {it["host"]: it for it in plan["resources"]}
    records: dict[str, list[str]] = {}
    for record in plan["records"]:
        records.setdefault(record["host"], []).append(record["ip"])
    hosts = expect.get("resources") or {}
    addresses = {host: sorted(listed(it)) for host, it in (expect.get("records") or {}).items()}

    assert part(resources, hosts) == hosts
    assert {host: sorted(records.get(host, ())) for host in addresses} == addresses
    if expect.get("only", True):
        assert (resources.keys() - hosts.keys(), records.keys() - addresses.keys()) == (
            set(),
            set(),
        )
    assert {*resources, *records}.isdisjoint(listed(expect.get("absent")))
    for wanted in listed(expect.get("notices")):
        messages = [it["message"] for it in plan["notices"] if fits(it, wanted)]
        assert messages, (wanted, plan["notices"])
        if "mentions" in wanted:
            assert says(messages)
    assert {it["reason"] for it in plan["notices"]}.isdisjoint(listed(expect.get("noNotices")))
    if facts := listed(expect.get("stderr")):
        assert says([*errors.splitlines(), *(it["message"] for it in plan["notices"])], *facts)


@pytest.mark.parametrize("path", sorted(HERE.glob("*.yaml")), ids=lambda path: path.stem)
def test_a_case_is_planned_as_expected(
    path: Path, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    case = yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader)
    expect = case["expect"]
    assert expect.keys() <= EXPECTED

    code, printed, errors = run(case, tmp_path / "case", capsys)

    if refusal := expect.get("refusal"):
        wanted = {} if refusal == "settings" else refusal
        assert code == wanted.get("exit", 2)
        assert says(printed + errors, *listed(wanted.get("mentions")))
        return
    assert code == 0, errors
    check(json.loads(printed), expect, errors)
    if twin := case.get("samePlanAs"):
        other = yaml.safe_load((HERE / twin).read_text(encoding="utf-8"))
        assert run(other, tmp_path / "twin", capsys)[1] == printed
