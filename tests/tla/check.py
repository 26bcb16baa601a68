#!/usr/bin/env python3
"""Asks TLC whether runs of granary-tui are behaviours of raft.tla. README.md beside this file says more.

Without a play, all plays of the repository are checked. One that switches a rule of Raft off is checked twice:
it must be refused as it is, and accepted with the rule mended.
"""

import argparse
import difflib
import os
import shutil
import sys
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from enum import Enum
from functools import partial
from itertools import chain
from pathlib import Path

from expected import reason_to_accept
from observed import translate
from program import CheckError, broken_rules, run_play
from random_play import random_play
from steps import Trace, observed_module
from tlc import Tlc

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
TARGET = ROOT / os.environ.get("CARGO_TARGET_DIR", "target")

PLAY_PATTERNS = ["assets/**/*.play", "tests/plays/**/*.play", "tests/tla/plays/*.play"]

# Runs are translated and checked in groups of this size.
GROUP_SIZE = 50

# The golden file of the repository's runs that are not checked to their end.
CUT_SHORT_FILE = HERE / "cut_short.txt"


@dataclass(frozen=True)
class Run:
    name: str
    text: str
    is_mended: bool = False
    must_be_refused: bool = False
    # Why it is accepted although a rule is off.
    reason_to_accept: str | None = None


class Verdict(Enum):
    ACCEPTED = "accepted"
    REFUSED_AS_EXPECTED = "refused as expected"
    CUT_SHORT = "accepted until cut short"
    TRANSLATED = "translated"
    TRANSLATED_IN_PART = "translated until cut short"
    WRONGLY_ACCEPTED = "ACCEPTED, but must be refused"
    REFUSED = "REFUSED"
    NOT_CHECKED = "NOT CHECKED"


FAILURES = {Verdict.WRONGLY_ACCEPTED, Verdict.REFUSED, Verdict.NOT_CHECKED}


@dataclass(frozen=True)
class Result:
    run: Run
    verdict: Verdict
    # Where and why each path that is cut short ends.
    cuts: list[str]
    # The refused step, or the error.
    details: str | None = None


def main() -> int:
    options = parse_arguments()
    runs = requested_runs(options)
    is_whole_repository = not runs
    if is_whole_repository:
        runs = repository_runs()
    tlc = None if options.translate_only else Tlc(options.tlc, options.raft)

    groups = [runs[start : start + GROUP_SIZE] for start in range(0, len(runs), GROUP_SIZE)]
    results = []
    with ThreadPoolExecutor(options.jobs) as pool:
        for result in chain.from_iterable(pool.map(partial(check_group, options.granary, tlc), groups)):
            if result.verdict is not Verdict.TRANSLATED:
                print(describe(result), flush=True)
            results.append(result)

    counts = Counter(result.verdict for result in results)
    totals = ", ".join(f"{counts[verdict]} {verdict.value}" for verdict in Verdict if verdict in counts)
    print(f"{len(runs)} runs: {totals}")
    if counts.keys() & FAILURES:
        return 1
    if is_whole_repository and (difference := compare_cuts(results)):
        print(f"Other runs are cut short than {display_name(CUT_SHORT_FILE)} lists:\n{difference}")
        print("If that is intended: GOLDEN=write tests/tla/check.py --translate-only")
        return 1
    return 0


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("plays", nargs="*", type=Path, metavar="FILE.play", help="check these, which must be accepted")
    parser.add_argument("--mended", action="store_true", help="leave every rule of Raft in force in these plays")
    parser.add_argument("--random", type=int, default=0, metavar="N", help="check N random plays with faults")
    parser.add_argument("--translate-only", action="store_true", help="do all but run TLC; needs no Java")
    parser.add_argument("--jobs", type=int, default=1, metavar="N", help="use N processes at a time")
    parser.add_argument("--granary", type=Path, default=TARGET / "release/granary-tui", metavar="PROGRAM")
    parser.add_argument("--raft", type=Path, default=TARGET / "tla/raft.tla", metavar="RAFT.tla")
    parser.add_argument("--tlc", type=Path, default=TARGET / "tla/tla2tools.jar", metavar="TOOLS.jar")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    for play in options.plays:
        if not play.is_file():
            parser.error(f"there is no file {play}")
    tools = [options.granary] if options.translate_only else [options.granary, options.raft, options.tlc]
    for tool in tools:
        if not tool.is_file():
            parser.error(f"{tool} is missing; {HERE / 'README.md'} says where to get it")
    if not options.translate_only and not shutil.which("java"):
        parser.error("TLC runs on Java 11 or later, and there is no `java`")
    options.granary = options.granary.resolve()
    return options


def requested_runs(options: argparse.Namespace) -> list[Run]:
    runs = [Run(display_name(play), read_play(play), is_mended=options.mended) for play in options.plays]
    return runs + [Run(f"random play {seed}", random_play(seed)) for seed in range(options.random)]


def repository_runs() -> list[Run]:
    """Every play, lesson and challenge; those that switch a rule off also mended."""
    runs = []
    for play in sorted(play for pattern in PLAY_PATTERNS for play in ROOT.glob(pattern)):
        name = display_name(play)
        text = read_play(play)
        if rules := broken_rules(text):
            reason = reason_to_accept(name, rules)
            runs.append(Run(name, text, must_be_refused=reason is None, reason_to_accept=reason))
            runs.append(Run(f"{name} (mended)", text, is_mended=True))
        else:
            runs.append(Run(name, text))
    return runs


def read_play(play: Path) -> str:
    return play.read_text(encoding="utf-8-sig", errors="replace")


def display_name(path: Path) -> str:
    path = path.resolve()
    return path.relative_to(ROOT).as_posix() if path.is_relative_to(ROOT) else str(path)


def check_group(granary: Path, tlc: Tlc | None, runs: list[Run]) -> list[Result]:
    results = {}
    traces_by_run = {}
    for run in runs:
        try:
            traces_by_run[run] = [translate(path) for path in run_play(granary, run.text, is_mended=run.is_mended)]
        except CheckError as error:
            results[run] = not_checked(run, error)
    if tlc is None:
        for run, traces in traces_by_run.items():
            results[run] = check_translation(run, traces)
    else:
        accepted = tlc.accepted_among(list(chain.from_iterable(traces_by_run.values())))
        for run, traces in traces_by_run.items():
            results[run] = judge(tlc, run, traces, accepted)
    return [results[run] for run in runs]


def check_translation(run: Run, traces: list[Trace]) -> Result:
    """Without TLC, only checks that the traces can be written as TLA+."""
    observed_module(traces)
    cuts = cuts_of(traces)
    return Result(run, Verdict.TRANSLATED_IN_PART if cuts else Verdict.TRANSLATED, cuts)


def judge(tlc: Tlc, run: Run, traces: list[Trace], accepted: set[Trace]) -> Result:
    cuts = cuts_of(traces)
    for trace in traces:
        if trace in accepted:
            continue
        try:
            refusal = tlc.find_refusal(trace)
        except CheckError as error:
            return not_checked(run, error)
        if refusal and run.must_be_refused:
            return Result(run, Verdict.REFUSED_AS_EXPECTED, cuts, details=refusal.splitlines()[0])
        if refusal:
            return Result(run, Verdict.REFUSED, cuts, details=refusal)
    if run.must_be_refused:
        return Result(run, Verdict.WRONGLY_ACCEPTED, cuts)
    return Result(run, Verdict.CUT_SHORT if cuts else Verdict.ACCEPTED, cuts)


def not_checked(run: Run, error: CheckError) -> Result:
    return Result(run, Verdict.NOT_CHECKED, cuts=[], details=f"  {error}")


def cuts_of(traces: list[Trace]) -> list[str]:
    return [trace.cut for trace in traces if trace.cut]


def describe(result: Result) -> str:
    lines = [f"{result.run.name}: {result.verdict.value}"]
    if result.details:
        lines.append(result.details)
    else:
        lines += [f"  {cut}" for cut in result.cuts]
    if result.run.reason_to_accept and result.verdict in (Verdict.ACCEPTED, Verdict.CUT_SHORT):
        lines.append(f"  a rule is off, but {result.run.reason_to_accept}")
    return "\n".join(lines)


def compare_cuts(results: list[Result]) -> str:
    """How the runs that are cut short differ from their golden file, which GOLDEN=write writes first."""
    actual = [f"{result.run.name}: {cut}\n" for result in results for cut in result.cuts]
    if os.environ.get("GOLDEN") == "write":
        CUT_SHORT_FILE.write_text("".join(actual), encoding="utf-8")
    pinned = CUT_SHORT_FILE.read_text(encoding="utf-8").splitlines(keepends=True)
    return "".join(difflib.unified_diff(pinned, actual, "listed", "now", n=0))


if __name__ == "__main__":
    sys.exit(main())
