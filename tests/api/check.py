"""Compares a crate's public surface with the lists in a folder. `.ci/api` runs this.

Usage: check.py RUSTDOC_JSON FOLDER_OF_THE_LISTS

A listed line must stay true. A new line fails too, until GOLDEN=write adds it, so each new public name shows in a diff.
"""

import json
import os
import sys
from pathlib import Path

from signatures import Signatures
from surface import KNOWN_FORMATS, Surface, kind_of

# One lost module can take thousands of paths with it.
SHOWN_MAX = 40

LOST = "These public paths are lost. Keep each as a hidden re-export or forwarder:"
CHANGED = "These have changed their shape, which breaks a program that matches, builds or implements them whole:"
RETYPED = "These have changed their signature. Keep each as it was, and add what you need beside it:"
UNIMPLEMENTED = "These trait implementations are lost or changed:"
FROZEN = "Programs could match or build these types whole, so they could never grow. Mark them #[non_exhaustive]:"
UNRELEASED = "GOLDEN=write accepts none of this. If no release has the item, delete its lines from {} by hand."
NEW = "These are public but not listed. Make them `pub(crate)`, or promise to keep them with `GOLDEN=write .ci/api`:"


def read_list(file: Path) -> set[str]:
    return set(file.read_text().splitlines())


def report(heading: str, lines: set[str]) -> None:
    if not lines:
        return
    print(heading)
    for line in sorted(lines)[:SHOWN_MAX]:
        print(f"  {line}")
    if len(lines) > SHOWN_MAX:
        print(f"  and {len(lines) - SHOWN_MAX} more")


def changed_shapes(listed: set[str], surface: Surface) -> set[str]:
    """Says how each listed shape differs now. One whose path is lost is reported as that."""
    paths = {line.split()[0] for line in surface.paths}
    parts_by_path = {line.split()[0]: set(line.split()[1:]) for line in surface.shapes}
    changes = set()
    for line in listed - surface.shapes:
        path, *parts = line.split()
        if path in parts_by_path:
            gained = [f"+{part}" for part in sorted(parts_by_path[path] - set(parts))]
            lost = [f"-{part}" for part in sorted(set(parts) - parts_by_path[path])]
            changes.add(" ".join([f"{path}:", *gained, *lost]))
        elif path in paths:
            changes.add(f"{path}: can no longer be named whole (a private field, or #[non_exhaustive])")
    return changes


def changed_signatures(listed: set[str], present: set[str]) -> set[str]:
    new_by_path = dict(line.split(" ", 1) for line in present - listed)
    return {f"{line}\n    now: {new_by_path.get(line.split()[0], 'gone')}" for line in listed - present}


def newly_frozen(listed: set[str], surface: Surface) -> set[str]:
    """The structs and enums that have a shape now, and had none under any of their paths."""
    type_ids = {path: item["id"] for path, item in surface.items if kind_of(item)[0] in ("struct", "enum")}
    released = {type_ids.get(line.split()[0]) for line in listed}
    frozen = {line.split()[0] for line in surface.shapes}
    return {path for path, type_id in type_ids.items() if path in frozen and type_id not in released}


def lists_of(surface: Surface, listed_signatures: set[str]) -> dict[str, set[str]]:
    signatures = Signatures(surface, listed_signatures)
    return {
        "paths": surface.paths,
        "shapes": surface.shapes,
        "signatures": signatures.of_items(),
        "traits": signatures.of_impls(),
    }


def write_lists(folder: Path, lists: dict[str, set[str]]) -> None:
    for name, lines in lists.items():
        (folder / f"{name}.txt").write_text("".join(f"{line}\n" for line in sorted(lines)))


def check(surface: Surface, folder: Path, may_add: bool) -> bool:
    present = lists_of(surface, read_list(folder / "signatures.txt"))
    listed = {name: read_list(folder / f"{name}.txt") for name in present}
    if any(listed[name] - present[name] for name in present):
        report(LOST, listed["paths"] - surface.paths)
        report(CHANGED, changed_shapes(listed["shapes"], surface))
        report(RETYPED, changed_signatures(listed["signatures"], present["signatures"]))
        report(UNIMPLEMENTED, listed["traits"] - present["traits"])
        print(UNRELEASED.format(folder))
        return False
    if frozen := newly_frozen(listed["shapes"], surface):
        report(FROZEN, frozen)
        return False
    new = {line for name in present for line in present[name] - listed[name]}
    if new and not may_add:
        report(NEW, new)
        return False
    if new:
        write_lists(folder, present)
        report("Added:", new)
    print("As listed:", ", ".join(f"{len(lines)} {name}" for name, lines in present.items()))
    return True


def main(rustdoc_json: Path, folder: Path) -> int:
    crate = json.loads(rustdoc_json.read_bytes())
    version = crate["format_version"]
    if version not in KNOWN_FORMATS:
        print(f"LEFT OUT, because format {version} of rustdoc's JSON is unknown: the check of the public paths")
        return 0
    return 0 if check(Surface(crate), folder, may_add=os.environ.get("GOLDEN") == "write") else 1


if __name__ == "__main__":
    sys.exit(main(Path(sys.argv[1]), Path(sys.argv[2])))
