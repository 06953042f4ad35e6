"""Names what the tests of the verbs that deploy find in their project."""

from collections.abc import Callable

import pytest

from pic.engine.drive.engine import Engine
from pic.engine.outcome.events import Outcome
from tests.support.deployed import urn
from tests.support.fakes import HOST

OLD = "old.example.com"
NAME = "pic-prod-web-7144d925"
# The facts of a run that creates HOST.
CREATED = (HOST, "Ingress prod/web", "PUBLIC", 1)
CREATING = Outcome(steps={"create": [urn(HOST)]})

type Capture = pytest.CaptureFixture[str]
type UseEngine = Callable[[Engine], None]
