"""Tests of the translation for what no play can show: output that the program does not print today."""

import unittest

from observed import translate
from program import CheckError, PlayPath, Record

BLANK_SERVER: Record = {"node": "s1", "term": 0, "vote": None, "commit": 0, "log": []}


def path_of(*events: Record) -> PlayPath:
    """These events, on s1 unless they name another server."""
    numbered = [{"id": number, "node": "s1", "detail": None} | event for number, event in enumerate(events, start=1)]
    return PlayPath([BLANK_SERVER], numbered, end_states=[])


class UnknownOutput(unittest.TestCase):
    def test_an_unknown_event_is_an_error(self) -> None:
        with self.assertRaisesRegex(CheckError, "unknown event `novel`"):
            translate(path_of({"event": "novel"}))

    def test_an_unknown_event_after_the_cut_is_an_error(self) -> None:
        asked = {"event": "asked", "request": 1, "verb": "add", "member": "s2"}
        campaign = {"event": "campaign", "node": "s2"}
        self.assertIsNotNone(translate(path_of(asked, campaign)).cut)
        with self.assertRaisesRegex(CheckError, "unknown event `novel`"):
            translate(path_of(asked, campaign, {"event": "novel", "node": "s2"}))

    def test_a_commit_under_joint_consensus_is_cut(self) -> None:
        asked = {"event": "asked", "request": 1, "verb": "members", "voters": ["s2"]}
        joint = {"event": "appended", "detail": "joint", "first": 1, "last": 1, "term": 1, "cause": {"number": 1}}
        commit = {"event": "commit", "detail": "counted", "commit_index": 1, "holders": ["s1", "s2"]}
        self.assertIsNone(translate(path_of(asked, joint)).cut)
        self.assertIsNotNone(translate(path_of(asked, joint, commit)).cut)

    def test_an_unknown_kind_of_message_is_an_error(self) -> None:
        with self.assertRaisesRegex(CheckError, "unknown kind of message `novel`"):
            translate(path_of({"event": "sent", "detail": "novel", "to": "s1"}))

    def test_the_answer_to_an_unknown_verb_is_an_error(self) -> None:
        asked = {"event": "asked", "request": 1, "verb": "novel"}
        answered = {"event": "answered", "detail": "ok", "request": 1}
        with self.assertRaisesRegex(CheckError, "unknown verb `novel`"):
            translate(path_of(asked, answered))
