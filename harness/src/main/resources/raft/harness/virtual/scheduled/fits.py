"""fits.py FOLDER

Finds out whether this Python can run the modules in FOLDER, without running them. If not, it prints the first reason, and ends with
DOES_NOT_COMPILE or LACKS_A_NAME.
"""
import ast
import importlib
import pathlib
import sys
from collections.abc import Iterator

DOES_NOT_COMPILE = 3
LACKS_A_NAME = 4

VERSION = "Python %d.%d" % sys.version_info[:2]


def unguarded(node: ast.AST) -> Iterator[ast.AST]:
    """Yields all nodes but those that a program may have written for another version."""
    yield node
    if isinstance(node, ast.Try):
        guard = " ".join(ast.unparse(handler.type) for handler in node.handlers if handler.type)
    else:
        guard = ast.unparse(node.test) if isinstance(node, (ast.If, ast.IfExp)) else ""
    words = ("ImportError", "ModuleNotFoundError", "AttributeError", "hasattr", "version", "platform", "TYPE_CHECKING")
    if not any(word in guard for word in words):
        for child in ast.iter_child_nodes(node):
            yield from unguarded(child)


def used_names(tree: ast.AST) -> Iterator[tuple[str, str]]:
    """Yields each module with a name that the program takes from it."""
    nodes = list(ast.walk(tree))
    modules = {name.asname or name.name: name.name for node in nodes if isinstance(node, ast.Import) for name in node.names}
    # A variable or a parameter may hide a module.
    variables = {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}
    variables |= {node.arg for node in nodes if isinstance(node, ast.arg)}
    for node in unguarded(tree):
        if isinstance(node, ast.ImportFrom) and node.module and not node.level:
            yield from ((node.module, name.name) for name in node.names if name.name != "*")
        elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Load):
            owner = ast.unparse(node.value)
            if owner in modules and owner not in variables:
                yield modules[owner], node.attr


def exists(module: str, name: str) -> bool:
    try:
        return hasattr(importlib.import_module(module), name) or bool(importlib.import_module(f"{module}.{name}"))
    except ImportError:
        return False


def main(folder: pathlib.Path) -> int:
    trees = {}
    for file in sorted(folder.iterdir()):
        try:
            trees[file.stem] = ast.parse(file.read_bytes())
        except SyntaxError as error:
            print(f"has a syntax that {VERSION} does not know ({file.name}, line {error.lineno})")
            return DOES_NOT_COMPILE
    for tree in trees.values():
        for module, name in used_names(tree):
            package = module.partition(".")[0]
            if package in sys.stdlib_module_names and package not in trees and not exists(module, name):
                print(f"uses {module}.{name}, which {VERSION} lacks")
                return LACKS_A_NAME
    return 0


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1])))
