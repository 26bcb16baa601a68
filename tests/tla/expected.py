"""A play that switches a rule of Raft off must be refused. These are the exceptions, each with its reason."""

ONLY_PROGRESS = "the rule is about time or progress"
ONLY_THE_STORE = "the rule is about the key-value store"
ONLY_MEMBERS = "the rule matters only under changed voters"

# Rules without which every run is still a behaviour of raft.tla, as far as it is checked.
RULES_BEYOND_RAFT_TLA = {
    "anyone-may-ask": ONLY_PROGRESS,
    "appends-retried": ONLY_PROGRESS,
    "ask-before-campaigning": ONLY_PROGRESS,
    "heartbeats-keep-followers": ONLY_PROGRESS,
    "leader-stickiness": ONLY_PROGRESS,
    "new-leader-noop": ONLY_PROGRESS,
    "next-backs-off": ONLY_PROGRESS,
    "quorum-keeps-leading": ONLY_PROGRESS,
    "random-timeouts": ONLY_PROGRESS,
    "target-catches-up-first": ONLY_PROGRESS,
    "timer-reset-earned": ONLY_PROGRESS,
    "retry-applies-once": ONLY_THE_STORE,
    "snapshot-keeps-sessions": ONLY_THE_STORE,
    "both-majorities": ONLY_MEMBERS,
    "config-when-appended": ONLY_MEMBERS,
    "joint-commits-first": ONLY_MEMBERS,
    "no-direct-switch": ONLY_MEMBERS,
    "one-change-at-a-time": ONLY_MEMBERS,
    "own-term-commit-before-change": ONLY_MEMBERS,
    "removed-until-committed": ONLY_MEMBERS,
    "snapshot-keeps-members": ONLY_MEMBERS,
    "match-never-back": "raft.tla lets matchIndex fall",
}

# Plays that switch off a rule which raft.tla has, but never act against it.
PLAYS_WITH_HARMLESS_BREAK = {
    "tests/plays/claims/a_learner_counts_with_the_rule_off.play": "the play ends before the learner is counted",
    "tests/plays/claims/a_rule_is_switched_off_after_an_election.play": "the play ends as it is switched off",
}


def reason_to_accept(play: str, broken_rules: set[str]) -> str | None:
    """Why a play with these rules off is not refused; None if it must be."""
    if broken_rules <= RULES_BEYOND_RAFT_TLA.keys():
        return "; ".join(sorted({RULES_BEYOND_RAFT_TLA[rule] for rule in broken_rules}))
    return PLAYS_WITH_HARMLESS_BREAK.get(play)
