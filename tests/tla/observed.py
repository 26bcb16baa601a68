"""Translates the events of a path into the steps that RaftTrace.tla checks. README.md states every mapping.

An event says what changed, so each server's state is put together here. TLC compares it with raft.tla's after
every step, and with what the program itself prints at the end.
"""

from collections.abc import Callable
from typing import NamedTuple

from program import BUDGET, CheckError, PlayPath, Record
from server import last_index_in, last_term, preset_server, state_after_tear, vote_in
from steps import NO_VOTE, DiskState, Entry, Message, Step, Summary, Trace

# Events that stand for no step.
IGNORED_EVENTS = {
    # What a server made of a message. raft.tla decides that itself, and the reply and the state must agree with it.
    *("vote-denied", "vote-withheld", "vote-ignored", "follows", "already-held", "append-refused", "append-ignored"),
    *("acknowledged", "ack-ignored", "snapshot-ignored", "implausible", "request-ignored", "stranger-ignored"),
    "promise-kept",
    # When and what to send. The messages themselves are checked.
    *("heartbeat", "backed-off", "retried", "window-full", "snapshot-sent", "read-waits", "read-proved"),
    *("read-index-sent", "read-index-refused", "read-index-ignored"),
    # When to start an election, which a server of raft.tla may do at any time.
    *("prevote-granted", "prevote-denied", "prevote-counted", "prevote-withheld", "prevote-ignored"),
    *("campaign-refused", "transferring", "handed-over", "transfer-ended"),
    # The key-value store, and the bytes of a disk.
    *("repeated", "increment-failed", "resent", "losing-answer", "answer-lost", "tail-cut"),
    # The simulator's controls. Their effects are events of their own.
    *("delayed", "paused", "resumed", "clock", "timeout", "sync", "armed", "cut", "isolated", "partitioned", "healed"),
    *("held", "released", "losing", "keeping", "latency", "set", "load", "rule"),
    # Members. Whether the voters have changed is judged by the logs.
    *("configured", "server-started"),
}

# Events after which the message that was just delivered counts as lost.
DISCARDING_EVENTS = {"implausible", "request-ignored", "promise-kept", "stranger-ignored"}

# Messages that raft.tla does not have, and whose term their recipient adopts.
TERM_ONLY_MESSAGES = {"timeout-now", "prevote-reply", "read-index", "read-index-reply"}

# Requests that are answered once their entry is committed.
LOGGED_VERBS = {"set", "del", "get", "incr", "learner", "promote", "add", "remove", "members"}

# Stands where an event names an entry that its source does not have. No leader has term 0, so TLC refuses it.
UNKNOWN_ENTRY = Entry(term=0, value="?")


class InexpressibleError(Exception):
    """raft.tla has nothing for this event, nor for what follows from it. The text is the reason."""


class Request(NamedTuple):
    verb: str
    # The highest that any server had reached when the client asked.
    highest_commit_index: int


def translate(path: PlayPath) -> Trace:
    """The steps of a path, up to the first event that raft.tla cannot express."""
    for event in path.events:
        if event["event"] not in HANDLERS and event["event"] not in IGNORED_EVENTS:
            raise unknown("event", event["event"])
    return Translator(path).translate()


def unknown(category: str, name: str) -> CheckError:
    return CheckError(f"unknown {category} `{name}`: add it to tests/tla/observed.py, and its mapping to the README")


def request_value(number: int) -> str:
    """What stands for a client's command in the log of raft.tla."""
    return f"request {number}"


def is_discarding(event: Record) -> bool:
    """Whether this event, right after a delivery, says that the server made nothing of the message."""
    if event["event"] == "ack-ignored":
        # A reply of another term is left to raft.tla, which has its own rules for that.
        return event["detail"] not in ("old-term", "newer-term")
    return event["event"] in DISCARDING_EVENTS


class Translator:
    """Builds the trace of one path. Each method `on_*` handles an event of a founding server or of the network."""

    def __init__(self, path: PlayPath) -> None:
        self.path = path
        self.servers = {state["node"]: preset_server(state) for state in path.start_states}
        self.trace = Trace(start={})
        for name, server in self.servers.items():
            log = tuple(server.log)
            self.trace.start[name] = {
                "term": server.term,
                "vote": server.vote,
                "commit": server.commit_index,
                "log": log,
            }
        self.event_index = 0
        # By Granary's number of a message, its position in the trace. Messages that are left out are not here.
        self.message_positions: dict[int, int] = {}
        # The candidate, voter and term of each vote request that raft.tla has sent, but Granary has not yet.
        self.unsent_vote_requests: set[tuple[str, str, int]] = set()
        self.requests: dict[int, Request] = {}
        # The values of entries that change the voters.
        self.changes_of_voters: set[str] = set()
        self.highest_commit_index = max(server.commit_index for server in self.servers.values())
        # The latest step. The events up to the next one say how it left its server.
        self.open_step: Step | None = None
        # The event that changed a log during that step.
        self.log_change: Record | None = None

    def translate(self) -> Trace:
        if any(state.get("role") in ("leader", "candidate") for state in self.path.start_states):
            self.trace.cut = "at its start: raft.tla has no leader or candidate without an election"
            return self.trace
        for index, event in enumerate(self.path.events):
            self.event_index = index
            try:
                self.handle(event)
            except InexpressibleError as reason:
                self.close_step()
                self.trace.cut = f"at event {event['id']} of {self.path.events[-1]['id']}: {reason}"
                return self.trace
        self.close_step()
        for state in self.path.end_states:
            self.observe_end_state(state)
        if self.path.is_over_budget:
            self.trace.cut = f"after {BUDGET} server ticks and deliveries: too long for TLC"
        return self.trace

    def handle(self, event: Record) -> None:
        if event["event"] in IGNORED_EVENTS:
            return
        if event["node"] is None or event["node"] in self.servers:
            HANDLERS[event["event"]](self, event)
        else:
            self.handle_on_added_server(event)

    def handle_on_added_server(self, event: Record) -> None:
        """Only the founders are servers of raft.tla. Any other matters by what it sends them."""
        if event["event"] == "campaign":
            self.require_founding_voters(event["node"])
        elif event["event"] == "sent":
            self.on_sent(event)

    # Steps

    def add_step(self, action: str, server: str, argument: object = None, message: int | None = None) -> None:
        self.close_step()
        self.open_step = Step(action, server, self.path.events[self.event_index], argument, message)
        self.trace.steps.append(self.open_step)

    def close_step(self) -> None:
        """Records how the latest step left its server, with the whole log if that changed."""
        if self.open_step:
            self.open_step.after = self.servers[self.open_step.server].summary()
            self.open_step = None
        if self.log_change:
            name = self.log_change["node"]
            server = self.servers[name]
            log = {"first": 1, "terms": [entry.term for entry in server.log]}
            self.trace.steps.append(Step("log", name, self.log_change, log, after=server.summary()))
            self.log_change = None

    def observe_end_state(self, state: Record) -> None:
        """Adds what the program itself prints of a server at the end."""
        server = self.servers.get(state["node"])
        if server is None or (server.is_disk_damaged and state["process"] != "up"):
            return
        terms = [entry["term"] for entry in state["log"]]
        summary = Summary(
            term=state["term"],
            vote=vote_in(state),
            role="follower" if state["role"] in ("down", "precandidate") else state["role"],
            commit_index=state["commit"],
            last_index=last_index_in(state),
            # The term at which a snapshot ends is not printed. It was checked when the snapshot was made.
            last_term=terms[-1] if terms else last_term(server.log),
        )
        log = {"first": state["first"], "terms": terms}
        self.trace.steps.append(Step("log", state["node"], None, log, after=summary))

    # Elections

    def on_campaign(self, event: Record) -> None:
        self.require_founding_voters(event["node"])
        self.add_step("timeout", event["node"])
        server = self.servers[event["node"]]
        server.term = event["term"]
        server.vote = NO_VOTE
        server.role = "candidate"
        for peer in self.servers:
            self.add_step("request-vote", event["node"], peer)
            self.unsent_vote_requests.add((event["node"], peer, event["term"]))

    def on_precampaign(self, event: Record) -> None:
        server = self.servers[event["node"]]
        if server.role == "candidate":
            self.add_step("step-down", event["node"])
        server.role = "follower"

    def on_vote_granted(self, event: Record) -> None:
        name = event["node"]
        if event["to"] == name:
            # A candidate of raft.tla sends a request to itself too.
            fields = {"mlastLogIndex": event["theirs_index"], "mlastLogTerm": event["theirs_term"]}
            request = self.add_message("vote", name, name, event["term"], fields)
            self.add_step("receive", name, message=request)
        self.servers[name].vote = event["to"]

    def on_vote_counted(self, event: Record) -> None:
        name = event["node"]
        if event["from"] == name:
            reply = self.add_message("vote-reply", name, name, event["term"], {"mvoteGranted": True})
            self.add_step("sent", name, message=reply)
            self.add_step("receive", name, message=reply)
        self.add_step("votes", name, set(event["votes"]))

    def on_leader(self, event: Record) -> None:
        self.add_step("become-leader", event["node"])
        self.servers[event["node"]].role = "leader"

    def on_term(self, event: Record) -> None:
        server = self.servers[event["node"]]
        server.term = event["term"]
        server.vote = NO_VOTE

    def on_stepped_down(self, event: Record) -> None:
        # Any other cause must follow from the message that is being received.
        if event["detail"] == "no-quorum":
            self.add_step("step-down", event["node"])
        self.servers[event["node"]].role = "follower"

    # Logs

    def on_appended(self, event: Record) -> None:
        # A leader appends its no-op and C_new by itself.
        is_requested = event["detail"] in ("command", "joint")
        value = request_value(event["cause"]["number"]) if is_requested else f"{event['detail']} {event['id']}"
        for _ in range(event["first"], event["last"] + 1):
            self.add_step("client-request", event["node"], value)
            self.servers[event["node"]].log.append(Entry(event["term"], value))
        self.log_change = event

    def on_truncated(self, event: Record) -> None:
        del self.servers[event["node"]].log[event["first"] - 1 :]
        self.log_change = event

    def on_taken(self, event: Record) -> None:
        append = self.causing_message(event)
        entries = dict(enumerate(append["mentries"], start=append["mprevLogIndex"] + 1))
        log = self.servers[event["node"]].log
        for index in range(event["first"], event["last"] + 1):
            log[index - 1 : index] = [entries.get(index, UNKNOWN_ENTRY)]
        self.log_change = event

    def on_installed(self, event: Record) -> None:
        server = self.servers[event["node"]]
        server.log = list(self.causing_message(event)["mentries"])
        server.commit_index = event["last_index"]
        self.log_change = event
        self.on_compacted(event)

    def on_compacted(self, event: Record) -> None:
        self.add_step("compact", event["node"], {"index": event["last_index"], "term": event["last_term"]})
        self.servers[event["node"]].snapshot_index = event["last_index"]

    def on_match(self, event: Record) -> None:
        if event["peer"] in self.servers:
            self.add_step("match", event["node"], {"peer": event["peer"], "index": event["match_index"]})

    def on_commit_held(self, event: Record) -> None:
        if not self.holds_change_of_voters(event["node"]):
            self.add_step("holders", event["node"], {"index": event["index"], "servers": set(event["holders"])})

    def on_commit(self, event: Record) -> None:
        index = event["commit_index"]
        if event["detail"] == "counted":
            self.require_founding_voters(event["node"])
            self.add_step("holders", event["node"], {"index": index, "servers": set(event["holders"])})
            self.add_step("commit", event["node"], index)
        self.servers[event["node"]].commit_index = index
        self.highest_commit_index = max(self.highest_commit_index, index)

    def on_applied(self, event: Record) -> None:
        self.add_step("applied", event["node"], event["last"])

    def holds_change_of_voters(self, name: str) -> bool:
        """Whether a server may count other voters than the founders, which are raft.tla's fixed set of servers."""
        if name not in self.servers:
            return bool(self.changes_of_voters)
        return any(entry.value in self.changes_of_voters for entry in self.servers[name].log)

    def require_founding_voters(self, name: str) -> None:
        if self.holds_change_of_voters(name):
            raise InexpressibleError("a server campaigns or commits under changed voters")

    # Clients

    def on_asked(self, event: Record) -> None:
        verb = event["verb"]
        self.requests[event["request"]] = Request(verb, self.highest_commit_index)
        if verb in ("add", "promote", "members") or (verb == "remove" and event["member"] in self.servers):
            self.changes_of_voters.add(request_value(event["request"]))

    def on_answered(self, event: Record) -> None:
        if event["detail"] in ("refused", "unknown"):
            return
        request = self.requests[event["request"]]
        if request.verb in LOGGED_VERBS:
            self.add_step("answer", event["node"], request_value(event["request"]))
        elif request.verb == "read":
            self.add_step("read", event["node"], {"index": event["index"], "committed": request.highest_commit_index})
        elif request.verb == "peek":
            self.add_step("applied", event["node"], event["index"])
        elif request.verb != "transfer":
            raise unknown("verb", request.verb)

    # Messages

    def add_message(self, kind: str, source: str, destination: str, term: int, fields: Message) -> int:
        """Returns the new message's position."""
        self.trace.messages.append({"mtype": kind, "msource": source, "mdest": destination, "mterm": term, **fields})
        return len(self.trace.messages)

    def causing_message(self, event: Record) -> Message:
        return self.trace.messages[self.message_positions[event["cause"]["number"]] - 1]

    def on_sent(self, event: Record) -> None:
        # A pre-vote request changes nothing, not even with a higher term.
        if event["to"] not in self.servers or event["detail"] == "prevote":
            return
        kind, fields = self.message_contents(event)
        position = self.add_message(kind, event["node"], event["to"], event["term"], fields)
        self.message_positions[event["number"]] = position
        if kind == "vote":
            self.request_vote_if_repeated(event)
        if kind == "append":
            self.add_step("send-append", event["node"], message=position)
        elif kind == "term-only":
            self.add_step("send-term", event["to"], message=position)
        else:
            # raft.tla has sent it already, with the timeout or as it handled the request.
            self.add_step("sent", event["node"], message=position)

    def request_vote_if_repeated(self, sent: Record) -> None:
        """Without pipelining, a candidate asks again. raft.tla allows that until the voter has answered."""
        request = (sent["node"], sent["to"], sent["term"])
        if request in self.unsent_vote_requests:
            self.unsent_vote_requests.remove(request)
        else:
            self.add_step("request-vote", sent["node"], sent["to"])

    def message_contents(self, sent: Record) -> tuple[str, Message]:
        """The type of a message in raft.tla, and the fields of that type."""
        kind = sent["detail"]
        if kind in TERM_ONLY_MESSAGES or sent["node"] not in self.servers:
            return "term-only", {}
        match kind:
            case "vote":
                return "vote", {"mlastLogIndex": sent["last_index"], "mlastLogTerm": sent["last_term"]}
            case "vote-reply":
                return "vote-reply", {"mvoteGranted": sent["granted"]}
            case "append" | "heartbeat":
                return "append", self.append_fields(sent)
            case "append-reply":
                match_index = sent["match_index"] if sent["accepted"] else 0
                return "append-reply", {"msuccess": sent["accepted"], "mmatchIndex": match_index}
            case "snapshot":
                length = sent["snapshot_index"]
                append = {"prev_index": 0, "prev_term": 0, "entries": length, "commit_index": length}
                return "append", self.append_fields(sent | append)
            case "snapshot-reply":
                # Index 0 rejects a snapshot of a lower term.
                return "append-reply", {"msuccess": sent["match_index"] > 0, "mmatchIndex": sent["match_index"]}
        raise unknown("kind of message", kind)

    def append_fields(self, sent: Record) -> Message:
        last_index = sent["prev_index"] + sent["entries"]
        entries = self.servers[sent["node"]].log[sent["prev_index"] : last_index]
        entries += [UNKNOWN_ENTRY] * (sent["entries"] - len(entries))
        return {
            "mprevLogIndex": sent["prev_index"],
            "mprevLogTerm": sent["prev_term"],
            "mentries": entries,
            # raft.tla's leader limits its commit index to the entries. In Granary the follower does.
            "mcommitIndex": min(sent["commit_index"], last_index),
        }

    def on_copied(self, event: Record) -> None:
        if position := self.message_positions.get(event["original"]):
            self.message_positions[event["number"]] = position
            self.add_message_step("duplicate", position)

    def on_lost(self, event: Record) -> None:
        if position := self.message_positions.get(event["number"]):
            self.add_message_step("drop", position)

    def on_delivered(self, event: Record) -> None:
        position = self.message_positions.get(event["number"])
        if position is None:
            return
        next_index = self.event_index + 1
        if next_index < len(self.path.events) and is_discarding(self.path.events[next_index]):
            self.add_message_step("drop", position)
        elif event["detail"] in ("append", "heartbeat") and self.is_covered(self.trace.messages[position - 1]):
            self.add_message_step("receive-covered", position)
        else:
            self.add_message_step("receive", position)

    def is_covered(self, append: Message) -> bool:
        """Whether an append that is not stale ends before its recipient's snapshot does."""
        server = self.servers[append["mdest"]]
        last_index: int = append["mprevLogIndex"] + len(append["mentries"])
        return last_index < server.snapshot_index and append["mterm"] >= server.term

    def add_message_step(self, action: str, position: int) -> None:
        self.add_step(action, self.trace.messages[position - 1]["mdest"], message=position)

    # Disks and crashes

    def on_written(self, event: Record) -> None:
        self.add_step("write", event["node"], {"term": event["term"], "vote": vote_in(event)})
        server = self.servers[event["node"]]
        server.saves.append(server.disk_state())

    def on_durable(self, event: Record) -> None:
        durable = {"term": event["term"], "vote": vote_in(event), "length": event["through"]}
        self.add_step("durable", event["node"], durable)
        server = self.servers[event["node"]]
        # A disk that syncs at once has no event `written`.
        server.saves = server.saves[1:] or [server.disk_state()]

    def on_disk_damaged(self, event: Record) -> None:
        self.servers[event["node"]].is_disk_damaged = True

    def on_crashed(self, event: Record) -> None:
        if event["detail"] == "wiped":
            self.on_disk_damaged(event)
        self.crash(event["node"], self.servers[event["node"]].saves[0])

    def on_torn(self, event: Record) -> None:
        name = event["node"]
        later_records = self.path.events[self.event_index + 1 :] + self.path.end_states
        own_records = [record for record in later_records if record["node"] == name]
        self.crash(name, state_after_tear(self.servers[name], own_records))

    def crash(self, name: str, survivor: DiskState) -> None:
        server = self.servers[name]
        if server.saves != [server.disk_state()]:
            self.add_step("lose-writes", name, survivor)
            server.load(survivor)
        self.add_step("restart", name)
        server.saves = [server.disk_state()]
        server.role = "follower"
        server.commit_index = 0

    def on_restarted(self, event: Record) -> None:
        server = self.servers[event["node"]]
        recovered = Summary(
            term=event["term"],
            vote=vote_in(event),
            role="follower",
            commit_index=0,
            last_index=event["last_index"],
            last_term=event["last_term"],
        )
        if server.is_disk_damaged and recovered != server.summary():
            raise InexpressibleError("a server restarts without what was durable on its lost or damaged disk")
        self.close_step()
        self.trace.steps.append(Step("state", event["node"], event, after=recovered))
        if server.snapshot_index > 0:
            self.add_step("load-snapshot", event["node"])
            server.commit_index = server.snapshot_index


HANDLERS: dict[str, Callable[[Translator, Record], None]] = {
    "campaign": Translator.on_campaign,
    "precampaign": Translator.on_precampaign,
    "vote-granted": Translator.on_vote_granted,
    "vote-counted": Translator.on_vote_counted,
    "leader": Translator.on_leader,
    "term": Translator.on_term,
    "stepped-down": Translator.on_stepped_down,
    "appended": Translator.on_appended,
    "truncated": Translator.on_truncated,
    "taken": Translator.on_taken,
    "installed": Translator.on_installed,
    "compacted": Translator.on_compacted,
    "match": Translator.on_match,
    "commit-held": Translator.on_commit_held,
    "commit": Translator.on_commit,
    "applied": Translator.on_applied,
    "asked": Translator.on_asked,
    "answered": Translator.on_answered,
    "sent": Translator.on_sent,
    "copied": Translator.on_copied,
    "lost": Translator.on_lost,
    "delivered": Translator.on_delivered,
    "written": Translator.on_written,
    "durable": Translator.on_durable,
    "damage": Translator.on_disk_damaged,
    "rotted": Translator.on_disk_damaged,
    "crashed": Translator.on_crashed,
    "torn": Translator.on_torn,
    "restarted": Translator.on_restarted,
}
