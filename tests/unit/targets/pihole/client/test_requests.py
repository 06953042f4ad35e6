"""Tests which requests carry changes of lines to Pi-hole."""

from pic.core.errors import FailureClass
from pic.model.resources import Family
from pic.targets.pihole.client.hosts_lines import LineChange, make_rules, merge_edits
from pic.targets.pihole.client.lines import compact, format_shared_line
from pic.targets.pihole.client.protocol import RecordEdit
from pic.targets.pihole.client.requests import (
    LARGEST_BODY,
    LARGEST_FOR_WEB,
    EditLines,
    Put,
    ReplaceList,
    choose_next_write,
    compute_body_size,
)
from tests.support.pihole_fakes import details, is_error

RULES = make_rules("c1", "")
MARKER = RULES.marker
NEW, OLD = "192.0.2.9", "192.0.2.1"
NAS = "192.0.2.7 nas"
SLASHED = "192.0.2.1 web # see http://wiki"
LONG = [f"192.0.2.7 {'x' * 60}{index} # {'y' * 900}" for index in range(67)]


def edit(host: str, ip: str | None = NEW) -> RecordEdit:
    return RecordEdit(host, Family.A, ip)


def line(host: str, ip: str = NEW) -> str:
    return f"{ip} {host} # {MARKER}"


def write(lines: list[str], *edits: RecordEdit) -> ReplaceList | EditLines:
    return choose_next_write(lines, merge_edits(lines, edits, RULES).changes, MARKER)


def added(host: str, *removed: int) -> LineChange:
    return LineChange(edit(host), line(host), removed)


def test_a_single_change_goes_line_by_line() -> None:
    gone = LineChange(edit("a", None), None, (0,))

    assert write([], edit("a")) == EditLines((Put(line("a"), (added("a"),)),))
    assert write([line("a")], edit("a", None)) == EditLines((), ((line("a"), (gone,)),))
    moved = added("a", 0)
    assert write([line("a", OLD)], edit("a")) == EditLines(
        (Put(line("a"), (moved,)),), ((line("a", OLD), (moved,)),)
    )


def test_a_host_leaves_a_shared_line_after_the_rest_of_it_was_added() -> None:
    shared = format_shared_line(OLD, ["a", "b"], MARKER)
    change = LineChange(edit("a", None), None, (), (0,))

    assert write([shared], edit("a", None)) == EditLines(
        (Put(line("b", OLD)),), ((shared, (change,)),)
    )


def test_several_changes_go_as_one_list() -> None:
    assert write([NAS, line("a", OLD)], edit("a"), edit("b")) == ReplaceList(
        (NAS, line("a"), line("b")), {line("a"): (added("a", 1),), line("b"): (added("b"),)}
    )


def test_a_single_change_of_several_lines_goes_as_one_list() -> None:
    lines = [line("a", OLD), line("a", OLD), NAS]

    assert write(lines, edit("a", None)) == ReplaceList((NAS,), {})


def test_a_line_with_a_slash_is_replaced_with_the_whole_list() -> None:
    change = added("web", 0)

    assert choose_next_write([SLASHED], [change], MARKER) == ReplaceList(
        (line("web"),), {line("web"): (change,)}
    )


def test_names_share_lines_where_the_list_is_too_long_otherwise() -> None:
    hosts = [f"app-{index:04}.example.com" for index in range(1_600)]
    lines = [NAS, *(line(host, OLD) for host in hosts)]

    moving = write(lines, *(edit(host) for host in hosts[:700]))

    assert isinstance(moving, ReplaceList)
    assert compute_body_size(lines) > LARGEST_BODY > compute_body_size(moving.lines)
    assert moving.lines == compact([NAS, *map(line, hosts[:700]), *lines[701:]], MARKER)
    assert [change.edit.host for it in moving.by_line.values() for change in it] == hosts[:700]


def test_a_list_that_is_too_long_is_changed_line_by_line() -> None:
    shared = format_shared_line(NEW, ["b", "c"], MARKER)
    b, c = added("b"), added("c")

    old = [*LONG, line("a", OLD), format_shared_line(OLD, ["d", "e"], MARKER)]
    assert write(old, edit("b"), edit("c"), edit("a"), edit("d", None)) == EditLines(
        (
            Put(format_shared_line(NEW, ["a", "b", "c"], MARKER), (added("a", 67), b, c)),
            Put(line("e", OLD)),
        ),
        (
            (old[67], (added("a", 67),)),
            (old[68], (LineChange(edit("d", None), None, (), (68,)),)),
        ),
    )
    assert write(LONG, edit("b"), edit("c")) == EditLines((Put(shared, (b, c)),))


def test_a_change_that_no_request_can_express_is_refused() -> None:
    slashed, other = added("web", 67), added("a")

    edits = choose_next_write([*LONG, SLASHED], [other, slashed], MARKER)

    assert isinstance(edits, EditLines)
    assert (edits.puts, list(edits.refusals)) == ((Put(line("a"), (other,)),), [edit("web")])
    assert is_error(
        details(edits.refusals[edit("web")]), FailureClass.INVALID, SLASHED, "pihole.toml"
    )


def test_a_list_that_grows_one_by_one_leaves_room_for_the_other_settings() -> None:
    lines = [line(f"host-{index:04}.example.com") for index in range(1_450)]
    assert LARGEST_FOR_WEB < compute_body_size(lines) < LARGEST_BODY

    written = write(lines, edit("a"))

    assert written.lines == compact([*lines, line("a")], MARKER)
