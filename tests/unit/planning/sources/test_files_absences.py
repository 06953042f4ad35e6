"""Tests what a plan from files says about objects that the files lack."""

from pic.model.files import FilesRead
from pic.planning.sources.files import Absences
from tests.support.wording import says

PARTIAL = FilesRead(partial=True)


def test_a_cluster_and_complete_files_lack_nothing_that_exists() -> None:
    for absences in (Absences(), Absences(FilesRead())):
        assert not absences.tolerates("Service", "prod", "web")
        assert list(absences.make_notices()) == []


def test_one_notice_for_each_kind_counts_the_objects_and_names_some() -> None:
    absences = Absences(PARTIAL)
    for name in ("e", "d", "c", "b", "a", "a"):
        assert absences.tolerates("Service", "prod", name)
    absences.tolerates("PangolinTunnel", "net", "edge")

    tunnel, service = absences.make_notices()

    assert str(service.about) == "prod/a"
    assert says(service.message, 5, "prod/a", "prod/b", "prod/c", 2, "--complete")
    assert says(tunnel.message, 1, "PangolinTunnel")
