"""Writes the signatures and the trait implementations of a crate's public items as lines.

A line changes only if a program could notice. So it has no names of parameters, `Self` and aliases are written out, and
a type is called by one of its public paths, wherever it is defined. Of lifetimes, only `'static` is read.
"""

import re
from collections.abc import Iterable, Iterator

from surface import Json, Surface, kind_of

# The name of a type or a trait that has no public path.
UNNAMED = "{unnamed}"
# The compiler implements these, and stable programs cannot name them.
UNSTABLE_TRAITS = {"Freeze", "StructuralPartialEq", "TrivialClone", "UnsafeUnpin"}


class Signatures:
    def __init__(self, surface: Surface, listed: set[str]) -> None:
        """A type keeps the name that it has in the `listed` lines, even if it gains a shorter path."""
        self._surface = surface
        self._self_type = "Self"
        in_use = {line.split()[2] for line in listed if line.split()[1] == "is"}
        self._names: dict[int, str] = {}

        def rank(pair: tuple[str, Json]) -> tuple[bool, bool, int, str]:
            path, item = pair
            is_old_name = not path.endswith(f"::{item.get('name')}")
            return path not in in_use, is_old_name, len(path), path

        for path, item in sorted(surface.items, key=rank):
            if kind_of(item)[1] is not None:
                self._names.setdefault(item["id"], path)
        self._blocks = {member: block for block in surface.impl_blocks() for member in block["items"]}

    def of_items(self) -> set[str]:
        """Members are listed under their type's name only. Its other paths have a line `PATH is NAME`."""
        lines = set()
        other_paths = set()
        for path, item in self._surface.items:
            kind, inner = kind_of(item)
            if re.sub(r"(::|\.)\w+$", "", path) in other_paths:
                other_paths.add(path)
            elif inner is None or kind in ("struct", "enum", "trait"):
                lines.add(f"{path} is {self._name(item['id'])}")
                if self._name(item["id"]) == path:
                    lines |= {f"{path} {fact}" for fact in self._facts(item)}
                else:
                    other_paths.add(path)
            else:
                lines |= {f"{path} {fact}" for fact in self._facts(item)}
        return set(map(with_numbered_parameters, lines))

    def of_impls(self) -> set[str]:
        """Includes `Send` and the like, but not what follows from another crate's blanket implementation."""
        lines = set()
        for block in self._surface.impl_blocks():
            if block["trait"] is None or block["blanket_impl"] or block["is_negative"]:
                continue
            self._self_type = self._type(block["for"])
            trait = self._path(block["trait"])
            line = f"{self._self_type} implements {trait}{self._conditions(block['generics'])}"
            if UNNAMED in line or trait.split("::")[-1] in UNSTABLE_TRAITS:
                continue
            for member in map(self._surface.item, block["items"]):
                if "assoc_type" in member["inner"]:
                    line += f"; {member['name']} = {self._type(member['inner']['assoc_type']['type'])}"
            lines.add(with_numbered_parameters(line))
        return lines

    def _facts(self, item: Json) -> Iterator[str]:
        kind, inner = kind_of(item)
        block = self._blocks.get(item["id"])
        self._self_type = self._type(block["for"]) if block else "Self"
        if kind == "function":
            generics = [block["generics"], inner["generics"]] if block else [inner["generics"]]
            yield self._function(inner["sig"]) + self._conditions(*generics)
            # A line of its own, because a function may become `const`.
            if inner["header"]["is_const"]:
                yield "const"
        elif kind == "struct_field":
            yield self._type(inner)
        elif kind in ("constant", "static", "assoc_const", "type_alias"):
            yield self._type(inner["type"])
        elif kind != "variant":
            if inner.get("bounds"):
                yield f"requires {self._bounds(inner['bounds'])}"
            if conditions := self._conditions(inner["generics"]):
                yield conditions.strip()

    def _name(self, item_id: int) -> str:
        if item_id in self._names:
            return self._names[item_id]
        match self._surface.foreign_path(item_id):
            # Inner modules of other crates are often private, and change.
            case ["std" | "core" | "alloc", module, *_, name] | [module, *_, name]:
                return f"{module}::{name}"
        return UNNAMED

    def _path(self, path: Json) -> str:
        alias = self._surface.item(path["id"])["inner"].get("type_alias")
        name = self._type(alias["type"]) if alias else self._name(path["id"])
        if not path["args"]:
            return name
        if call := path["args"].get("parenthesized"):
            return name + self._call(call["inputs"], call["output"])
        arguments = []
        for argument in path["args"]["angle_bracketed"]["args"]:
            if "type" in argument:
                arguments.append(self._type(argument["type"]))
            elif "const" in argument:
                arguments.append(argument["const"]["expr"])
            elif argument["lifetime"] == "'static":
                arguments.append("'static")
        for constraint in path["args"]["angle_bracketed"]["constraints"]:
            binding = constraint["binding"]
            if "equality" in binding:
                arguments.append(f"{constraint['name']} = {self._type(binding['equality']['type'])}")
            else:
                arguments.append(f"{constraint['name']}: {self._bounds(binding['constraint'])}")
        return f"{name}<{', '.join(arguments)}>" if arguments else name

    def _type(self, rust_type: Json) -> str:
        [(kind, inner)] = rust_type.items()
        match kind:
            case "primitive":
                text = str(inner)
            case "generic":
                text = self._self_type if inner == "Self" else f"${inner}"
            case "resolved_path":
                text = self._path(inner)
            case "borrowed_ref":
                lifetime = "'static " if inner["lifetime"] == "'static" else ""
                text = f"&{lifetime}{'mut ' if inner['is_mutable'] else ''}{self._type(inner['type'])}"
            case "tuple":
                text = self._call(inner, None)
            case "slice":
                text = f"[{self._type(inner)}]"
            case "array":
                text = f"[{self._type(inner['type'])}; {inner['len']}]"
            case "function_pointer":
                text = self._function(inner["sig"])
            case "impl_trait":
                text = f"impl {self._bounds(inner)}"
            case "dyn_trait":
                text = "dyn " + " + ".join(sorted(self._path(bound["trait"]) for bound in inner["traits"]))
            case "qualified_path":
                text = f"{self._type(inner['self_type'])}::{inner['name']}"
            case _:
                raise ValueError(f"a type of the kind `{kind}` cannot be written yet")
        return text

    def _function(self, signature: Json) -> str:
        is_method = any(name == "self" for name, _ in signature["inputs"])
        call = self._call((rust_type for _, rust_type in signature["inputs"]), signature["output"])
        return ("method" if is_method else "fn") + call

    def _call(self, inputs: Iterable[Json], output: Json | None) -> str:
        return f"({', '.join(map(self._type, inputs))})" + (f" -> {self._type(output)}" if output else "")

    def _bounds(self, bounds: list[Json]) -> str:
        names = set()
        for bound in bounds:
            if trait := bound.get("trait_bound"):
                names.add(("?" if trait["modifier"] == "maybe" else "") + self._path(trait["trait"]))
            elif bound.get("outlives") == "'static":
                names.add("'static")
        return " + ".join(sorted(names))

    def _conditions(self, *all_generics: Json) -> str:
        """The type parameters with their bounds, whether those stand beside them or after `where`."""
        bounds: dict[str, list[Json]] = {}
        for generics in all_generics:
            for parameter in generics["params"]:
                if (inner := parameter["kind"].get("type")) and not inner["is_synthetic"]:
                    bounds[f"${parameter['name']}"] = list(inner["bounds"])
            for predicate in generics["where_predicates"]:
                if inner := predicate.get("bound_predicate"):
                    bounds.setdefault(self._type(inner["type"]), []).extend(inner["bounds"])
        conditions = [f"{name}: {self._bounds(own) or 'any'}" for name, own in bounds.items()]
        return f" where {', '.join(conditions)}" if conditions else ""


def with_numbered_parameters(line: str) -> str:
    """Calls the type parameters, which are marked with `$`, `T0`, `T1` and so on."""
    names = list(dict.fromkeys(re.findall(r"\$\w+", line)))
    return re.sub(r"\$\w+", lambda name: f"T{names.index(name[0])}", line)
