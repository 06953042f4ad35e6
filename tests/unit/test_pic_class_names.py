"""A class name in a signature says which value it means."""

import re
from collections import defaultdict
from pathlib import Path

PACKAGE = Path(__file__).parents[2] / "pic"


def test_no_two_public_classes_have_one_name():
    modules = defaultdict(list)
    for path in PACKAGE.rglob("*.py"):
        for name in re.findall(r"^class ([A-Z]\w*)", path.read_text(), re.MULTILINE):
            modules[name].append(path.relative_to(PACKAGE).as_posix())

    assert modules["Plan"] == ["model/plan.py"]
    assert {name: found for name, found in modules.items() if len(found) > 1} == {}
