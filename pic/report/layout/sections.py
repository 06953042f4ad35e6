"""Defines a table as every form of a report takes it."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Column:
    """A column of a table.

    Attributes:
        literal: Whether the cells contain text that users choose, such as names and values. Such
            text must not count as markup.
    """

    title: str
    literal: bool = True


type Row = tuple[str | None, ...]


@dataclass(frozen=True, slots=True)
class Section:
    """A table with a title; a cell that is `None` stands for an absent value.

    Attributes:
        namespaces: The namespace of each row; empty where a row has none.
        folded: Whether a reader opens it, because it is long.
    """

    title: str
    columns: tuple[Column, ...]
    rows: tuple[Row, ...]
    namespaces: tuple[str, ...]
    folded: bool = False
