import json
import lzma

from pic.cli.views.status_view import Shown
from pic.cli.watcher import document
from pic.cluster.status import StatusReport
from pic.model.notices import Ending, Held, HostOutcome, Ref, SourceAccount, Verdict


def test_labels_are_stored_and_are_derived_for_an_older_status():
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
    assert document.load(lzma.compress(json.dumps(older).encode())).shown.labels == shown.labels
