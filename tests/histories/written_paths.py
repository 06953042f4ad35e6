"""Reads the paths of the step `Serve`, and says which of them gets a request."""

from typing import NamedTuple

# Pangolin cannot express a rule with one of these words.
_INEXPRESSIBLE = {"weighted", "mirrored"}
_CONDITIONS = {"header", "method"}
FEATURES = _INEXPRESSIBLE | _CONDITIONS
HARMLESS, UNCLEAR, SURE = range(3)
# The filters that a rule can have, and the annotations of a source, each with its class.
FILTER_SIGNS = {"external": SURE, "login": SURE, "plugin": UNCLEAR, "harmless": HARMLESS}
_NGINX = "nginx.ingress.kubernetes.io/"
_MIDDLEWARES = "traefik.ingress.kubernetes.io/router.middlewares"
ANNOTATION_SIGNS = {
    (f"{_NGINX}auth-url", "https://id.example.org"): SURE,
    (_MIDDLEWARES, "red-list@kubernetescrd"): SURE,
    (f"{_NGINX}denylist-source-range", "192.0.2.0/24"): UNCLEAR,
    (f"{_NGINX}permanent-redirect", "https://example.org"): UNCLEAR,
    (_MIDDLEWARES, "red-harmless@kubernetescrd"): HARMLESS,
}


class WrittenPath(NamedTuple):
    """One path of an Ingress, or one rule of a route.

    Attributes:
        services: None of them for a rule without backends.
        feature: One of `FEATURES`, or empty.
        redirect: The path to which it redirects, or empty.
        is_stopped: Whether its source has an invalid setting that stops its paths.
        filter: One of `FILTER_SIGNS`, or empty.
        sign: The class of the strongest sign on its rule or its source.
    """

    path: str
    is_exact: bool
    services: tuple
    feature: str
    redirect: str
    is_stopped: bool = False
    filter: str = ""
    sign: int = HARMLESS

    @classmethod
    def parse(cls, line):
        """Read a line such as `/api web green weighted`, or `=/ -> /ui/` for an exact path."""
        line, _, redirect = line.partition(" -> ")
        path, *words = line.split()
        feature = next((word for word in words if word in FEATURES), "")
        services = tuple(word for word in words if word not in {*FEATURES, *FILTER_SIGNS})
        kind = next((word for word in words if word in FILTER_SIGNS), "")
        parsed = cls(path.removeprefix("="), path.startswith("="), services, feature, redirect)
        return parsed._replace(filter=kind, sign=FILTER_SIGNS.get(kind, HARMLESS))

    @property
    def key(self):
        return self.path, self.is_exact

    @property
    def is_conditional(self):
        return self.feature in _CONDITIONS

    @property
    def hides_some(self):
        """Whether it should keep some of a path's requests from every backend."""
        return self.is_conditional and not self.services

    @property
    def is_harmless_redirect(self):
        is_below = self.is_exact and self.redirect.startswith(f"{self.path.rstrip('/')}/")
        return bool(self.redirect) and (is_below or self.path.startswith("/.well-known/"))

    def matches(self, probe):
        if self.is_exact:
            return probe == self.path
        return f"{probe}/".startswith(f"{self.path.rstrip('/')}/")

    def waits(self, existing):
        """Say whether it has a mistake, if some Services exist."""
        lacks_service = bool(self.services) and existing.isdisjoint(self.services)
        return self.is_stopped or bool(self.feature) or lacks_service


def list_written_paths(step):
    """Return the paths of a `Serve`, each with the signs among its source's annotations too."""
    of_source = [ANNOTATION_SIGNS.get(item, HARMLESS) for item in step.annotations.items()]
    paths = map(WrittenPath.parse, step.paths)
    return [path._replace(sign=max([path.sign, *of_source])) for path in paths]


def choose_winner(written, probe):
    """Return the longest path that matches, and of equal ones the first; None without any."""
    matching = [path for path in written if path.matches(probe)]
    return max(matching, key=lambda path: (len(path.path), path.is_exact), default=None)
