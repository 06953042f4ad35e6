"""Finds the conditions of some source files, and draws mutants from them."""

import ast
import hashlib
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

type Span = tuple[int, int, int | None, int | None]


@dataclass(frozen=True, order=True)
class Mutant:
    """A condition that is forced to a constant."""

    path: Path
    span: Span
    source: str
    constant: bool

    @property
    def line(self) -> int:
        """The line on which the condition begins."""
        return self.span[0]


def get_span(condition: ast.expr) -> Span:
    """Return where a condition begins and ends, which tells it from all others of its file."""
    return condition.lineno, condition.col_offset, condition.end_lineno, condition.end_col_offset


def list_conditions(module: ast.Module) -> list[ast.expr]:
    """Return each `if` of a statement, an expression, a comprehension or a `case` in a function.

    Code outside a function has run before any test begins. A `while` is left out, because forcing
    it would only make a test hang.
    """
    functions = ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda
    conditions = {
        condition
        for function in ast.walk(module)
        if isinstance(function, functions)
        for node in ast.walk(function)
        for condition in _list_own_conditions(node)
    }
    return sorted(conditions, key=get_span)


def _list_own_conditions(node: ast.AST) -> list[ast.expr]:
    match node:
        case ast.If(test=test) | ast.IfExp(test=test) | ast.match_case(guard=ast.expr() as test):
            return [test]
        case ast.comprehension(ifs=tests):
            return tests
        case _:
            return []


def draw_mutants(root: Path, folders: Iterable[Path], seed: int, count: int) -> list[Mutant]:
    """Return at most `count` mutants of the files in some folders below a root."""
    paths = {path for folder in folders for path in (root / folder).rglob("*.py")}
    lots = sorted(lot for path in paths for lot in _cast_lots(root, path, seed))
    return sorted(mutant for _, mutant in lots[:count])


def _cast_lots(root: Path, path: Path, seed: int) -> Iterator[tuple[bytes, Mutant]]:
    """Yield a mutant of each condition with a hash that ranks it.

    The hash has no line number, so a seed draws nearly the same mutants after an edit.
    """
    repeats: Counter[str] = Counter()
    for condition in list_conditions(ast.parse(path.read_bytes())):
        source = ast.unparse(condition)
        repeats[source] += 1
        name = f"{seed} {path.relative_to(root).as_posix()} {repeats[source]} {source}"
        lot = hashlib.sha256(name.encode()).digest()
        yield lot, Mutant(path, get_span(condition), source, constant=bool(lot[-1] % 2))
