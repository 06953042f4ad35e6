"""Draws the diagram of a request as SVG. It has its own background, for light and dark pages."""

from html import escape

_SANS = "system-ui, 'Segoe UI', Helvetica, Arial, sans-serif"
_INK, _QUIET, _REQUEST, _PIC = "#1b1f24", "#57606a", "#0a4fa8", "#6d28d9"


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
