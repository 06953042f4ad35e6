"""Chooses histories that dwell on one host with many paths, and on one behind a shared proxy.

Most edits change one thing, so that a mistake stays while other paths change beside it. Ordinary
hosts with two Ingresses come along, since the other themes seldom give those the same annotations.
"""

from tests.histories import steps
from tests.histories.asks import UNREADABLE
from tests.histories.steps import (
    FRONT_HOST,
    PATH_HOST,
    PLATFORM,
    SERVICES,
    Front,
    Hostless,
    Serve,
    Up,
)
from tests.histories.written_paths import ANNOTATION_SIGNS, FILTER_SIGNS, WrittenPath

_SOURCES = ("first", "first", "second", "route", "route")
_PATHS = ("/", "/", "/app", "/app", "/app/admin", "/api", "/admin", "=/app")
_OF_ROUTES = ("", "web green", "api gone", "web green weighted", "web mirrored", "green mirrored")
_CONDITIONAL = ("green header", "api method")
_REDIRECTS = (
    "=/ -> /ui/",
    "=/app -> /app/",
    "/.well-known/dav -> /dav",
    "/admin -> /",
    "/app -> /",
)
_SETTINGS = ("backend-scheme", "rewrite-path", "host-header", "health-check-interval")
_ANNOTATIONS = (
    *({key: UNREADABLE} for key in (*_SETTINGS, "sticky-session", "rules", "sso")),
    {"sso": ""},
    {"sso": "true"},
    {"helth-check-path": "/up"},
)
_OFFICE = {"rules": "- allow cidr 10.0.0.0/8\n- deny cidr 0.0.0.0/0\n- deny cidr ::/0"}
_SSO, _ROLE = {"sso": "true"}, {"sso-roles": "Ops"}
# The annotations of the two Ingresses.
_PAIRS = (
    (_SSO | {"rules": "- allow path /admin/*"}, {}),
    (_OFFICE, _OFFICE),
    (_SSO, {"whitelist-emails": "eve@example.org"}),
    (_SSO, {"password-secret-ref": "door"}),
    (_ROLE, {"sso-roles": "Devs, Ops"}),
)
_FOREIGN = ({}, {"sso": "true"}, {"sso": "true"}, {"block-access": "true"})


def choose_history(random, runs):
    """Return a history with so many rounds of edits and a run."""
    chooser = _PathChooser(random)
    history = [steps.Apply("blue/c"), *chooser.begin(), Up(acknowledge="all")]
    for _ in range(runs):
        for _ in range(random.choice((1, 1, 2, 3))):
            history += chooser.choose_edit()
        history += chooser.choose_run()
    return history + chooser.end() + chooser.end_with_route()


def _can_have_filter(path):
    return path.services and not path.feature


class _PathChooser:
    def __init__(self, random):
        self._random, self._served = random, {}
        self._front, self._has_hostless = Front({}), False

    def begin(self):
        random = self._random
        limit = [steps.Set({"maxRetargeted": 0})] * (random.random() < 0.2)
        source = random.choice(_SOURCES)
        first = self._write(source, {"/": "/ web"} if random.random() < 0.7 else {}, {})
        paths = [*first, *self._edit_path(), *self._edit_path()]
        return [*limit, *paths, self._front, *self._write_pair("a")]

    def choose_edit(self):
        edits = {
            self._edit_path: 8,
            self._move_path: 2,
            self._drop_path: 2,
            self._edit_annotations: 5,
            self._edit_workload: 2,
            self._edit_front: 2,
            self._edit_hostless: 3,
            self._remove_resource: 1,
            self._hide_path: 1,
            self._edit_sign: 5,
        }
        return self._random.choices(list(edits), list(edits.values()))[0]()

    def choose_run(self):
        random = self._random
        runs = {
            (Up(),): 12,
            (Up(review=True),): 2,
            (Up(), Up(acknowledge="all")): 3,
            (Up(), steps.Status()): 1,
            (steps.Kill(random.randrange(3)), Up(), Up()): 1,
            (steps.Fail(random.randrange(3), 500), Up(), Up()): 1,
            (steps.Lose("state"), Up()): 0.3,
            (steps.Lose("both"), Up()): 0.3,
        }
        return random.choices(list(runs), list(runs.values()))[0]

    def _choose_source(self):
        random = self._random
        is_new = random.random() < 0.2 or not self._served
        source = random.choice(_SOURCES if is_new else list(self._served))
        return source, *self._served.get(source, ({}, {}))

    def _write(self, source, lines, annotations):
        if not lines:
            return [Serve(source, ())] if self._served.pop(source, None) else []
        self._served[source] = lines, annotations
        return [Serve(source, tuple(lines.values()), annotations)]

    def _edit_path(self):
        random = self._random
        source, lines, annotations = self._choose_source()
        path = random.choice(_PATHS)
        key, line = path, f"{path} {random.choice((*SERVICES, 'web', 'gone'))}"
        chance = random.random() if source == "route" else 1
        if chance < 0.3:
            line = f"{path} {random.choice(_OF_ROUTES)}".strip()
        elif chance < 0.45:
            line = f"{path} {random.choice(_CONDITIONAL)}"
            key = random.choice((path, line))
        elif chance < 0.65:
            line = random.choice(_REDIRECTS)
            key = line.split()[0]
        return self._write(source, lines | {key: line}, annotations)

    def _move_path(self):
        """Give a rule another path, and keep its Services."""
        random = self._random
        source, lines, annotations = self._choose_source()
        movable = [key for key, line in lines.items() if not WrittenPath.parse(line).redirect]
        if not movable:
            return []
        old, path = random.choice(movable), random.choice(_PATHS)
        moved = " ".join((path, *lines[old].split()[1:]))
        lines = {key: line for key, line in lines.items() if key != old}
        if random.random() < 0.5:
            annotations = {random.choice(_SETTINGS): UNREADABLE}
        return self._write(source, lines | {path: moved}, annotations)

    def _drop_path(self):
        source, lines, annotations = self._choose_source()
        dropped = self._random.choice([*lines, ""])
        return self._write(source, {k: it for k, it in lines.items() if k != dropped}, annotations)

    def _hide_path(self):
        """Let the route serve the root, and have a rule without backends below it."""
        lines, annotations = self._served.get("route", ({}, {}))
        path = self._random.choice(("/admin", "/app/admin"))
        return self._write("route", {"/": "/ web"} | lines | {path: path}, annotations)

    def _write_pair(self, host):
        first, second = self._random.choice(_PAIRS)
        return [steps.Apply(f"red/{host}", first), steps.Apply(f"red/{host}2", second)]

    def end(self):
        """Return a second such pair, and a held or kept host that has to go on working."""
        login = [steps.Apply("red/d", _ROLE), *self._write_pair("b"), Up()]
        endings = (
            [steps.Apply("red/d", {"sso-roles": "Devs, Ops"}), Up(), steps.Remove("d")],
            [steps.Apply("red/d", _ROLE | {"rules": "- deny path /admin/*", "sso-users": ""})],
            [steps.Delete("red/d"), Up(), steps.Apply("red/d")],
        )
        return [*login, *self._random.choice(endings), Up()]

    def end_with_route(self):
        """Return a route whose Gateway loses its opt-out, and that then fails to hide a method."""
        random = self._random
        deletions = [Serve(source, ()) for source in self._served]
        opt_out = [steps.Gateway(PLATFORM, {"enabled": "false"}), Serve("route", ("/ web",)), Up()]
        recreation = random.choice(([], [steps.Gateway(PLATFORM, None), Up()]))
        loss = steps.Gateway(PLATFORM, random.choice(({}, {"enabled": "true"})))
        hiding = Serve("route", ("/ web", "/admin method"))
        return [
            *(*deletions, steps.Workload("web", exists=True), Up(acknowledge="all")),
            *(*opt_out, *recreation, loss, *self.choose_run()),
            *(Up(acknowledge="all"), hiding, Up()),
        ]

    def _edit_annotations(self):
        source, lines, annotations = self._choose_source()
        is_corrected = annotations and self._random.random() < 0.7
        return self._write(source, lines, {} if is_corrected else self._random.choice(_ANNOTATIONS))

    def _edit_sign(self):
        """Give a source or a rule of a route a sign of any class, or take one away."""
        random = self._random
        source, lines, annotations = self._choose_source()
        plain = [key for key, line in lines.items() if _can_have_filter(WrittenPath.parse(line))]
        if source == "route" and plain and random.random() < 0.7:
            key = random.choice(plain)
            words = [word for word in lines[key].split() if word not in FILTER_SIGNS]
            line = " ".join((*words, random.choice((*FILTER_SIGNS, "")))).strip()
            return self._write(source, lines | {key: line}, annotations)
        others = dict(item for item in annotations.items() if item not in ANNOTATION_SIGNS)
        added = [random.choice(list(ANNOTATION_SIGNS))] if random.random() < 0.7 else []
        return self._write(source, lines, others | dict(added))

    def _edit_workload(self):
        return [steps.Workload(self._random.choice(SERVICES), self._random.random() < 0.5)]

    def _edit_front(self):
        annotations, has_list = self._front.annotations, self._front.has_list
        if self._random.random() < 0.35:
            annotations = {} if annotations else {"sso": "true"}
        else:
            has_list = not has_list
        self._front = Front(annotations, has_list)
        return [self._front]

    def _edit_hostless(self):
        random = self._random
        self._has_hostless = not self._has_hostless
        if not self._has_hostless:
            return [Hostless("")]
        return [
            Hostless(random.choice(("/", "/z")), random.choice(_FOREIGN), random.random() < 0.3)
        ]

    def _remove_resource(self):
        return [steps.Remove(self._random.choice((PATH_HOST, PATH_HOST, FRONT_HOST)))]
