"""Reads what programs can name in a crate from rustdoc's JSON.

A line says how a program writes a name. It does not say where the item is defined, or whether the documentation shows
it. So moving an item behind a re-export, or hiding it, changes no line.

The members of a type that has no public path are not read. Signatures and trait impls are in `signatures.py`.
"""

from collections.abc import Iterator
from typing import Any

Json = dict[str, Any]

# The format is unstable. To add a version, add its number here and see that `.ci/api` passes with it.
KNOWN_FORMATS = {57}

# Kinds that a program uses alike share a word: an old name may become an alias of a type.
KIND_WORDS = {
    "module": "mod",
    "struct": "type",
    "enum": "type",
    "union": "type",
    "type_alias": "type",
    "assoc_type": "type",
    "function": "fn",
    "constant": "const",
    "assoc_const": "const",
    "struct_field": "field",
}


class Surface:
    """The public paths of a crate, and the shapes that it cannot change without breaking a program."""

    def __init__(self, crate: Json) -> None:
        self._crate = crate
        # Each is `PATH KIND`.
        self.paths: set[str] = set()
        # Each is `PATH FORM PART ...`, for something that a program can match, build or implement whole.
        self.shapes: set[str] = set()
        # Each path but a module's, with what it names. An owner comes before its members.
        self.items: list[tuple[str, Json]] = []
        root = self.item(crate["root"])
        self._add_module(root["name"], root, ancestors=[])

    def item(self, item_id: int) -> Json:
        """Of another crate's item, only the kind is known."""
        if str(item_id) in self._crate["index"]:
            item: Json = self._crate["index"][str(item_id)]
            return item
        return {"id": item_id, "inner": {self._crate["paths"][str(item_id)]["kind"]: None}}

    def foreign_path(self, item_id: int) -> list[str]:
        """Where another crate defines an item; empty for one of this crate."""
        summary = self._crate["paths"].get(str(item_id))
        return list(summary["path"]) if summary and summary["crate_id"] != 0 else []

    def impl_blocks(self) -> list[Json]:
        own_items = [item for item in self._crate["index"].values() if item["crate_id"] == 0]
        return [item["inner"]["impl"] for item in own_items if "impl" in item["inner"]]

    def _public(self, item_ids: list[int]) -> list[Json]:
        """Variants, their fields and the members of traits have the visibility "default"."""
        items = [self.item(item_id) for item_id in item_ids]
        return [item for item in items if item["visibility"] in ("public", "default")]

    def _exports(self, scope: Json, globbed: list[int]) -> dict[tuple[str, str], Json]:
        """What `use scope::*` imports, by name and kind. `globbed` has the scopes whose globs led here."""
        kind, inner = kind_of(scope)
        if inner is None or scope["id"] in globbed:
            return {}
        from_globs: dict[tuple[str, str], Json] = {}
        by_name = {}
        for item in self._public(inner["variants" if kind == "enum" else "items"]):
            use = item["inner"].get("use")
            if use is None:
                by_name[item["name"], kind_word(item)] = item
            elif use["is_glob"]:
                from_globs |= self._exports(self.item(use["id"]), [*globbed, scope["id"]])
            else:
                target = self.item(use["id"])
                by_name[use["name"], kind_word(target)] = target
        return from_globs | by_name

    def _add_module(self, path: str, module: Json, ancestors: list[int]) -> None:
        # A module that re-exports an ancestor has paths without end.
        if module["id"] in ancestors:
            return
        for (name, word), item in self._exports(module, globbed=[]).items():
            if word == "mod":
                self.paths.add(f"{path}::{name} mod")
                self._add_module(f"{path}::{name}", item, [*ancestors, module["id"]])
            else:
                self._add(f"{path}::{name}", item)

    def _add(self, path: str, item: Json) -> None:
        self.paths.add(f"{path} {kind_word(item)}")
        target = self._without_aliases(item)
        kind, inner = kind_of(target)
        # An alias of another crate's type is kept, because its arguments matter.
        self.items.append((path, item if inner is None else target))
        if inner is None:
            return
        for member in self._members(kind, inner):
            separator = "." if kind_word(member) == "field" else "::"
            self._add(f"{path}{separator}{member['name']}", member)
        shape = self._shape(target)
        if shape is not None:
            form, parts = shape
            self.shapes.add(" ".join([path, form, *sorted(part["name"] for part in parts)]))

    def _without_aliases(self, item: Json) -> Json:
        kind, inner = kind_of(item)
        if kind == "type_alias" and inner is not None and "resolved_path" in inner["type"]:
            return self._without_aliases(self.item(inner["type"]["resolved_path"]["id"]))
        return item

    def _members(self, kind: str, inner: Json) -> Iterator[Json]:
        """Fields, variants, and the functions, constants and types of a trait or of inherent impls."""
        if kind in ("struct", "variant"):
            _, fields = layout_of(inner)
            yield from self._public(fields)
        if kind == "enum":
            yield from self._public(inner["variants"])
        if kind == "trait":
            yield from self._public(inner["items"])
        if kind in ("struct", "enum"):
            for block in self._public(inner["impls"]):
                if block["inner"]["impl"]["trait"] is None:
                    yield from self._public(block["inner"]["impl"]["items"])

    def _shape(self, item: Json) -> tuple[str, list[Json]] | None:
        """The item's form, and all that a program names to match, build or implement it; `None` if it may grow."""
        kind, inner = kind_of(item)
        if "non_exhaustive" in item["attrs"]:
            return None
        if kind == "enum":
            return kind, self._public(inner["variants"])
        if kind == "trait":
            return kind, [member for member in self._public(inner["items"]) if is_required(member)]
        if kind in ("struct", "variant"):
            form, fields = layout_of(inner)
            public_fields = self._public(fields)
            if len(public_fields) == len(fields):
                return form, public_fields
        return None


def kind_of(item: Json) -> tuple[str, Any]:
    """An item's kind, and what rustdoc says about an item of that kind."""
    [(kind, inner)] = item["inner"].items()
    return kind, inner


def kind_word(item: Json) -> str:
    kind, _ = kind_of(item)
    return KIND_WORDS.get(kind, kind)


def layout_of(inner: Json) -> tuple[str, list[int]]:
    """The form of a struct or a variant, and the ids of all its fields."""
    if isinstance(inner["kind"], str):
        return "unit", []
    if "tuple" in inner["kind"]:
        return "tuple", inner["kind"]["tuple"]
    [named] = inner["kind"].values()
    return "struct", named["fields"]


def is_required(member: Json) -> bool:
    """Whether this member of a trait has no default."""
    kind, inner = kind_of(member)
    default = {"function": "has_body", "assoc_const": "value", "assoc_type": "type"}[kind]
    return not inner[default]
