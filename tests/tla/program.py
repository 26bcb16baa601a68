"""Runs a play with granary-tui and splits its output into paths. Knows nothing of raft.tla; read observed.py next."""

import json
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

# A line of `granary-tui run --json`. `granary-tui help json` lists their fields.
Record = dict[str, Any]

HEADER_VERBS = {"title", "about", "cluster", "seed", "behaviour", "set", "preset", "break"}

# Server ticks and deliveries after which a play is stopped, because TLC has to keep every step in memory.
BUDGET = 20_000

QUOTED_TEXT = r'"(?:\\.|[^"\\\n])*"'
COMMENT = r"#.*"
STATEMENT = rf'(?:{QUOTED_TEXT}|[^"#;\n])+'


class CheckError(Exception):
    """A run can be neither accepted nor refused."""


@dataclass(frozen=True)
class PlayPath:
    """One way through a play, from its start. A play has one more for each `back`."""

    start_states: list[Record]
    events: list[Record]
    # Empty if the play went back from here: the program prints states only at the end.
    end_states: list[Record]
    is_over_budget: bool = False


def run_play(granary: Path, text: str, *, is_mended: bool) -> list[PlayPath]:
    """Runs a play, and its header alone to learn how the servers start."""
    records = run_program(granary, text, is_mended=is_mended)
    start_states = states_in(run_program(granary, header(text), is_mended=is_mended))
    *abandoned, last = split_at_backs(records, path_of_each_mark(text))
    paths = [PlayPath(start_states, events, end_states=[]) for events in abandoned]
    is_over_budget = records[-1]["verdict"] == "over-budget"
    paths.append(PlayPath(start_states, last, states_in(records), is_over_budget))
    return paths


def run_program(granary: Path, text: str, *, is_mended: bool) -> list[Record]:
    command = [str(granary), "run", "--json", "--state", "--budget", str(BUDGET), "-"]
    if is_mended:
        command.append("--mended")
    process = subprocess.run(command, input=text, capture_output=True, encoding="utf-8", check=False)
    # 1 is a failed expectation, which is the point of some plays with a broken rule.
    if process.returncode not in (0, 1):
        raise CheckError(f"granary-tui does not run it: {process.stderr.strip()}")
    return [json.loads(line) for line in process.stdout.split("\n") if line]


def states_in(records: list[Record]) -> list[Record]:
    return [record for record in records if record.get("record") == "state"]


def split_at_backs(records: list[Record], mark_paths: dict[str, int]) -> list[list[Record]]:
    """The events of each path. A `back` begins a path with the events up to its mark, which may be on any path."""
    paths: list[list[Record]] = [[]]
    for record in records:
        if "event" in record:
            paths[-1].append(record)
        elif record["record"] == "back":
            # `back step N` names no mark, and stays on the latest path.
            origin = paths[mark_paths.get(record["mark"], -1)]
            paths.append([event for event in origin if event["id"] <= record["id"]])
    return paths


def statements(text: str) -> list[str]:
    """The statements of a play, without comments."""
    pieces = (piece.strip() for piece in re.findall(f"{COMMENT}|{STATEMENT}", text))
    return [piece for piece in pieces if piece and not piece.startswith("#")]


def header(text: str) -> str:
    """The statements of a play before the first that does something."""
    lines = []
    for statement in statements(text):
        if statement.split()[0] not in HEADER_VERBS:
            break
        lines.append(statement)
    return "\n".join(lines)


def argument_of(verb: str, statement: str) -> str | None:
    """What follows `verb`, if that is the statement's verb. A prefix such as `solve:` may come before it."""
    match = re.fullmatch(rf'(?:[^"]*:\s*)?{verb}\s+([^"]+)', statement)
    return match[1] if match else None


def broken_rules(text: str) -> set[str]:
    """The rules of Raft that a play switches off."""
    return {rule for statement in statements(text) if (rule := argument_of("break", statement))}


def path_of_each_mark(text: str) -> dict[str, int]:
    """For each mark, the index of the path on which it is set. The program's output does not say this."""
    mark_paths = {}
    path_index = 0
    for statement in statements(text):
        if mark := argument_of("mark", statement):
            mark_paths[mark] = path_index
        elif argument_of("back", statement):
            path_index += 1
    return mark_paths
