"""Draws the pictures that are SVG. Each has its own background, for light and dark pages."""

import re
from collections.abc import Iterator
from html import escape

_SANS = "system-ui, 'Segoe UI', Helvetica, Arial, sans-serif"
_MONO = "ui-monospace, Menlo, Consolas, 'DejaVu Sans Mono', monospace"
_INK, _QUIET, _REQUEST, _PIC = "#1b1f24", "#57606a", "#0a4fa8", "#6d28d9"

# The size of a character of the terminal, and the margin around the text, in pixels.
_CELL, _LINE, _MARGIN = 8.4, 20, 20
_DARK, _LIGHT = "#14181d", "#e6e9ee"
_COLOURS = {
    "31": "#ff8a80",
    "32": "#7ee2a0",
    "33": "#ffd166",
    "34": "#8fbcff",
    "35": "#d2b3ff",
    "36": "#7fdbe8",
}
_STYLE = re.compile(r"\x1b\[([0-9;]*)m")


def _svg(width: float, height: float, title: str, background: str, *parts: str) -> str:
    lines = (
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width:g}" height="{height:g}"'
        f' viewBox="0 0 {width:g} {height:g}" role="img">',
        f"<title>{escape(title)}</title>",
        f'<rect x=".5" y=".5" width="{width - 1:g}" height="{height - 1:g}" rx="8"'
        f' fill="{background}" stroke="#8b949e"/>',
        *parts,
        "</svg>\n",
    )
    return "\n".join(lines)


def terminal(printed: str, columns: int, title: str) -> str:
    """Return a terminal that shows a text with its colours, and wraps long lines."""
    parts: list[str] = []
    row, column = 0, 0
    for text, codes in _styled(printed):
        for number, line in enumerate(text.split("\n")):
            if number:
                row, column = row + 1, 0
            rest = line
            while rest:
                if column == columns:
                    row, column = row + 1, 0
                piece, rest = rest[: columns - column], rest[columns - column :]
                parts += _cells(piece, row, column, codes)
                column += len(piece)
    width, height = columns * _CELL + 2 * _MARGIN, (row + 1) * _LINE + 2 * _MARGIN
    font = f'<g font-family="{_MONO}" font-size="14">'
    return _svg(width, height, title, _DARK, font, *parts, "</g>")


def _styled(printed: str) -> Iterator[tuple[str, list[str]]]:
    """Yield each piece of text with the codes of the styles that are switched on."""
    codes: list[str] = []
    for index, piece in enumerate(_STYLE.split(printed)):
        if index % 2 == 0:
            yield piece, codes
            continue
        for code in piece.split(";"):
            codes = [] if code in ("", "0") else [*codes, code]


def _cells(text: str, row: int, column: int, codes: list[str]) -> Iterator[str]:
    colour = next((_COLOURS[it] for it in reversed(codes) if it in _COLOURS), _LIGHT)
    weight = ' font-weight="bold"' if "1" in codes else ""
    left, top = _MARGIN + column * _CELL, _MARGIN + row * _LINE
    if "7" in codes:
        size = f'width="{len(text) * _CELL:g}" height="{_LINE}"'
        yield f'<rect x="{left:g}" y="{top}" {size} fill="{colour}"/>'
        colour = _DARK
    # SVG joins spaces, and fonts differ in width, so each run of words gets its place and length.
    for words in re.finditer(r"\S+( \S+)*", text):
        yield (
            f'<text x="{left + words.start() * _CELL:g}" y="{top + 15}" fill="{colour}"{weight}'
            f' textLength="{len(words[0]) * _CELL:g}">{escape(words[0])}</text>'
        )


def request_path() -> str:
    """Return the way of a request from a visitor to a Service, and where pic stands."""
    return _svg(
        880,
        330,
        "A request passes Pangolin, the tunnel and newt on its way to a Service. pic reads"
        " Ingresses and configures Pangolin, and no request passes through pic.",
        "#fff",
        f'<g font-family="{_SANS}" font-size="13" text-anchor="middle">',
        _area(180, 190, 120, "Your Pangolin server"),
        _area(490, 370, 264, "Your Kubernetes cluster"),
        _box(20, 60, 110, _REQUEST, "Visitor", "a browser"),
        _box(195, 60, 160, _REQUEST, "Pangolin", "checks who gets in"),
        _box(505, 60, 140, _REQUEST, "newt", "opens the tunnel"),
        _box(695, 60, 150, _REQUEST, "Service", "shop:80"),
        _box(695, 200, 150, _PIC, "Ingress", "shop.example.com"),
        _box(195, 200, 160, _PIC, "pic", "plans and deploys"),
        _arrow((130, 92), (195, 92), _REQUEST),
        _arrow((355, 92), (505, 92), _REQUEST),
        _arrow((645, 92), (695, 92), _REQUEST),
        _arrow((695, 232), (355, 232), _PIC),
        _arrow((275, 200), (275, 124), _PIC),
        _text(155, 82, "HTTPS", _REQUEST),
        _text(430, 82, "tunnel", _REQUEST),
        _text(590, 222, "pic reads the Ingress", _PIC),
        _text(375, 174, "pic sets up host and login", _PIC),
        _text(440, 310, "Requests follow the solid arrows. No request passes through pic.", _QUIET),
        "</g>",
    )


def _text(x: float, y: float, text: str, colour: str, style: str = "") -> str:
    return f'<text x="{x:g}" y="{y:g}" fill="{colour}"{style}>{text}</text>'


def _area(x: int, width: int, height: int, name: str) -> str:
    shape = f'<rect x="{x}" y="20" width="{width}" height="{height}" rx="8" fill="#eef1f5"/>'
    return shape + _text(x + width / 2, 44, name, _QUIET)


def _box(x: int, y: int, width: int, colour: str, *lines: str) -> str:
    name, detail = lines
    middle = x + width / 2
    return (
        f'<rect x="{x}" y="{y}" width="{width}" height="64" rx="6" fill="#fff" stroke="{colour}"'
        ' stroke-width="2"/>'
        + _text(middle, y + 28, name, _INK, ' font-size="17" font-weight="bold"')
        + _text(middle, y + 48, detail, _QUIET)
    )


def _arrow(start: tuple[int, int], end: tuple[int, int], colour: str) -> str:
    """Return an arrow that is level or upright; those of pic are dashed."""
    (x, y), (tip_x, tip_y) = start, end
    across, down = (tip_x > x) - (tip_x < x), (tip_y > y) - (tip_y < y)
    neck_x, neck_y = tip_x - 11 * across, tip_y - 11 * down
    dashes = ' stroke-dasharray="6 4"' if colour == _PIC else ""
    return (
        f'<path d="M{x} {y}L{neck_x} {neck_y}" stroke="{colour}" stroke-width="2"{dashes}/>'
        f'<path d="M{tip_x} {tip_y}L{neck_x + 6 * down} {neck_y + 6 * across}'
        f'L{neck_x - 6 * down} {neck_y - 6 * across}z" fill="{colour}"/>'
    )
