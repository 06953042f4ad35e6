"""Reads the paths of the step `Serve`, and says which of them gets a request."""

from typing import NamedTuple

# Pangolin cannot express a rule with one of these words.
_INEXPRESSIBLE = {"weighted", "mirrored"}
_CONDITIONS = {"header", "method"}
FEATURES = _INEXPRESSIBLE | _CONDITIONS


class WrittenPath(NamedTuple):
    """One path of an Ingress, or one rule of a route.

    Attributes:
        services: None of them for a rule without backends.
        feature: One of `FEATURES`, or empty.
        redirect: The path to which it redirects, or empty.
        is_stopped: Whether its source has an invalid setting that stops its paths.
    """

    path: str
    is_exact: bool
    services: tuple
    feature: str
    redirect: str
    is_stopped: bool = False

    @classmethod
    def parse(cls, line):
        """Read a line such as `/api web green weighted`, or `=/ -> /ui/` for an exact path."""
        line, _, redirect = line.partition(" -> ")
        path, *words = line.split()
        feature = next((word for word in words if word in FEATURES), "")
        services = tuple(word for word in words if word not in FEATURES)
        return cls(path.removeprefix("="), path.startswith("="), services, feature, redirect)

    @property
    def key(self):
        return self.path, self.is_exact

    @property
    def is_conditional(self):
        return self.feature in _CONDITIONS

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


def choose_winner(written, probe):
    """Return the longest path that matches, and of equal ones the first; None without any."""
    matching = [path for path in written if path.matches(probe)]
    return max(matching, key=lambda path: (len(path.path), path.is_exact), default=None)
