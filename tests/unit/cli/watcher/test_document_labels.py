import json
import lzma
from dataclasses import replace

import pytest

from pic.cli.views.status_view import Shown
from pic.cli.watcher import document
from pic.cluster.status import StatusReport
from pic.core.json_values import MalformedError
from pic.model.notices import Ending, Held, HostOutcome, Ref, SourceAccount, Verdict


def test_labels_are_stored_and_a_status_without_them_is_refused():
    outcomes = (
        HostOutcome("kept", Ending.HELD, is_kept=True),
        HostOutcome("kept", Ending.REFUSED),
        HostOutcome("refused", Ending.REFUSED),
        HostOutcome("planned", Ending.EXPOSED),
    )
    shown = Shown(
        report=StatusReport(),
        held=[
            Held("held", Verdict.REMOVED, "red", old="red", new="", reason="why", digest="0" * 16)
        ],
        sources=[SourceAccount(Ref("Ingress", "red", "a"), Ending.EXPOSED, hosts=outcomes)],
        absent={"planned": "planned"},
        labels={state: state for state in ("held", "kept", "refused", "planned")},
    )
    content = document.dump(document.Status(stack="prod", at="", until="", shown=shown))
    older = json.loads(lzma.decompress(content))
    del older["status"]["shown"]["labels"]

    assert document.load(content).shown.labels == shown.labels
    with pytest.raises(MalformedError, match="earlier release"):
        document.load(lzma.compress(json.dumps(older).encode()))


def test_a_stored_hold_has_one_wording_and_still_opens_its_host():
    move = Held(
        "a", Verdict.MOVED, "red", old="red (login)", new="blue (public)", reason="why", digest=""
    )
    move = replace(move, ends_as_public=True, possible_reason="perhaps")
    shown = Shown(report=StatusReport(), held=[move])

    content = document.dump(document.Status(stack="prod", at="", until="", shown=shown))

    [read] = document.load(content).shown.held
    assert (read.ends_as_public, read.possible_reason) == (True, None)
