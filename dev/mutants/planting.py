"""Imports modules with a switch at each drawn condition. No file is changed."""

import ast
import builtins
import sys
from collections.abc import Iterable, Mapping, Sequence
from importlib.abc import MetaPathFinder
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from types import CodeType, ModuleType
from typing import override

from dev.mutants.conditions import Mutant, Span, get_span, list_conditions

_SWITCH = "__force_condition__"


class Switchboard(MetaPathFinder):
    """Plants mutants as their modules are imported, and switches them on by their numbers.

    Attributes:
        flipped: The mutants that have given their condition another value than its own.
    """

    def __init__(self, mutants: Sequence[Mutant]) -> None:
        self._mutants = mutants
        self._numbers_by_file: dict[str, dict[Span, int]] = {}
        for number, mutant in enumerate(mutants):
            self._numbers_by_file.setdefault(str(mutant.path), {})[mutant.span] = number
        self._constants: dict[int, bool] = {}
        self._packages: set[str] = set()
        self.flipped: set[int] = set()

    def install(self) -> None:
        """Take part in each later import. A module that is loaded already gets no mutant."""
        setattr(builtins, _SWITCH, self._force_condition)
        sys.meta_path.insert(0, self)

    def switch_on(self, numbers: Iterable[int]) -> None:
        """Force the conditions of these mutants, and no others."""
        self._constants = {number: self._mutants[number].constant for number in numbers}
        self._clear_caches()

    def _clear_caches(self) -> None:
        """Forget the results from before the switch, which would hide a mutant."""
        for name, module in list(sys.modules.items()):
            if name.partition(".")[0] in self._packages:
                for value in vars(module).values():
                    if hasattr(type(value), "cache_clear"):
                        value.cache_clear()

    def _force_condition(self, number: int, value: object) -> bool:
        actual = bool(value)
        forced = self._constants.get(number, actual)
        if forced != actual:
            self.flipped.add(number)
        return forced

    @override
    def find_spec(
        self, fullname: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        spec = PathFinder.find_spec(fullname, path, target)
        if spec is None or spec.origin not in self._numbers_by_file:
            return None
        spec.loader = _PlantingLoader(fullname, spec.origin, self._numbers_by_file[spec.origin])
        self._packages.add(fullname.partition(".")[0])
        return spec


class _PlantingLoader(SourceFileLoader):
    """Compiles a module with its switches, and neither reads nor writes a compiled file."""

    def __init__(self, name: str, path: str, numbers: Mapping[Span, int]) -> None:
        super().__init__(name, path)
        self._numbers = numbers

    @override
    def get_code(self, fullname: str) -> CodeType:
        module = ast.parse(self.get_data(self.path))
        drawn = {
            condition: self._numbers[get_span(condition)]
            for condition in list_conditions(module)
            if get_span(condition) in self._numbers
        }
        planted = ast.fix_missing_locations(_SwitchInserter(drawn).visit(module))
        code: CodeType = compile(planted, self.path, "exec")
        return code


class _SwitchInserter(ast.NodeTransformer):
    """Passes some conditions through the switch. Each is still evaluated, so a `:=` binds."""

    def __init__(self, numbers: Mapping[ast.expr, int]) -> None:
        self._numbers = numbers

    @override
    def generic_visit(self, node: ast.AST) -> ast.AST:
        super().generic_visit(node)
        if not isinstance(node, ast.expr) or node not in self._numbers:
            return node
        call = ast.Call(ast.Name(_SWITCH), [ast.Constant(self._numbers[node]), node])
        return ast.copy_location(call, node)
