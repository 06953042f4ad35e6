"""Recognises annotations and labels that look like an annotation of pic but are not one.

Such a key has a neighbouring prefix, another case or a typo of one letter, or is a label. Its
author wants what the right key does. So a look-alike that asks for protection protects, and every
look-alike gets a notice.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import lru_cache
from itertools import takewhile

_SEPARATORS = str.maketrans("", "", "-_. ")


def simplify_name(text: str) -> str:
    """Return a text in lower case without separators: `Block-Access` gives `blockaccess`."""
    return text.lower().translate(_SEPARATORS)


def is_one_edit(text: str, other: str) -> bool:
    """Say whether two texts differ by at most one inserted, deleted or replaced character.

    Two neighbouring characters that changed places count as one edit as well.
    """
    if abs(len(text) - len(other)) > 1:
        return False
    # The index of the first difference; None if one text begins with the other.
    at = next((at for at, (a, b) in enumerate(zip(text, other, strict=False)) if a != b), None)
    if at is None:
        return True
    swapped = text[:at] + text[at : at + 2][::-1] + text[at + 2 :] == other
    rest = text[at:]
    other_rest = other[at:]
    # From there, `other` may have one character more, a different one, or one less.
    return swapped or other_rest[1:] in (rest, rest[1:]) or rest[1:] == other_rest


def is_two_edits(text: str, other: str) -> bool:
    """Say whether two texts differ by at most two such edits."""
    at = len(list(takewhile(bool, map(str.__eq__, text, other, strict=False))))
    rest, other_rest = text[at:], other[at:]
    # The first edit deletes, inserts, replaces or swaps at the first difference.
    after_first = (
        rest[1:],
        other_rest[:1] + rest,
        other_rest[:1] + rest[1:],
        rest[1::-1] + rest[2:],
    )
    return any(is_one_edit(edited, other_rest) for edited in after_first)


@dataclass(frozen=True, slots=True)
class LookAlike:
    """A key that looks like one of ours.

    Attributes:
        name: The annotation that is meant, without its prefix.
        is_label: Whether the key is a label. The right key does not count there either.
        lacks_prefix: Whether the key has no prefix, or one that is nothing like pic's. It may then
            belong to another tool.
    """

    key: str
    name: str
    value: str | None
    is_label: bool = False
    lacks_prefix: bool = False


class LookAlikes:
    """Recognises the keys that look like the annotations below one prefix."""

    def __init__(
        self,
        prefix: str,
        names: Iterable[str],
        neighbours: Iterable[str],
        mistakes: Callable[[str], str | None] = lambda _: None,
        foreign: Collection[str] = (),
    ) -> None:
        """Prepare to recognise misspellings of the annotations below one prefix.

        Args:
            prefix: The right prefix, with its slash.
            names: The annotations below it.
            neighbours: Wrong prefixes that people often write, without a slash.
            mistakes: Takes a name in lower case without separators, and returns the annotation
                that it is a typo of.
            foreign: Keys of other tools, which never count as typos.
        """
        self._prefix = prefix.removesuffix("/")
        self._name_by_simplified = {simplify_name(name): name for name in names}
        self._name_by_right_key = {
            f"{prefix}{name}": name for name in self._name_by_simplified.values()
        }
        self._neighbours = (self._prefix, *neighbours)
        self._first_label = prefix.partition(".")[0]
        self._typo_for = mistakes
        self._foreign = foreign
        self.resolve_typo = lru_cache(maxsize=4096)(self._resolve_typo)

    def find_all(
        self, annotations: Mapping[str, str | None], labels: Mapping[str, str]
    ) -> Iterator[LookAlike]:
        """Yield the annotations that misspell a key of pic, and the labels that look like one.

        A label counts even if it is spelt correctly. The annotations come first, and each group is
        sorted by key.
        """
        for key in sorted(annotations):
            if name := self.resolve_typo(key):
                yield LookAlike(key, name, annotations[key])
        for key in sorted(labels):
            if name := self.resolve_key(key):
                yield LookAlike(key, name, labels[key], is_label=True)

    def resolve_key(self, key: str) -> str | None:
        """Return the name of the annotation that a key stands for; None if it is not pic's.

        Unlike `resolve_typo`, this also accepts a correct key, which is a mistake only in a label.
        So both `PREFIX/sso` and `PREFIX/SSO` give `sso`.
        """
        return self._name_by_right_key.get(key) or self.resolve_typo(key)

    def is_near(self, prefix: str) -> bool:
        """Say whether a key's prefix, without its slash, is pic's or may be meant as pic's.

        It may if it is within one typo of pic's prefix or of a known variant (`_neighbours`), or if
        a part of it is within one typo of the first DNS label of pic's, such as `pangolin`.
        """
        text = prefix.lower().rstrip("/")
        parts = text.split(".")
        return any(is_one_edit(text, near) for near in self._neighbours) or any(
            is_one_edit(part, self._first_label) for part in parts
        )

    def _resolve_typo(self, key: str) -> str | None:
        """Return the annotation that a key misspells; None if the key is right or not pic's."""
        if key in self._name_by_right_key or key in self._foreign:
            return None
        prefix, slash, name = key.strip().rpartition("/")
        if slash:
            meant = self._resolve_name(name)
            return meant if meant and self.is_near(prefix) else None
        # The slash itself may be missing, or be written as a dot or a colon.
        text = key.lower()
        if not text.startswith(self._prefix):
            return None
        return self._resolve_name(text.removeprefix(self._prefix).lstrip(":"))

    def _resolve_name(self, name: str) -> str | None:
        """Return pic's name for a name without prefix, which may have a typo; else None."""
        simple_name = simplify_name(name)
        return self._name_by_simplified.get(simple_name) or self._typo_for(simple_name)
