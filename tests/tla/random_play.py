"""Random plays of 200 to 500 ticks, with load and with every fault that raft.tla has or can take for a crash."""

from random import Random

RESTART_ALL = "restart all"

# Each fault with its weight. `random_fault` fills in the fields.
FAULT_WEIGHTS = {
    "crash {server}": 17,
    "crash leader": 8,
    "crash {server} at sync": 4,
    "crash {server} at send 2": 4,
    RESTART_ALL: 25,
    "partition {server} | {all_others}": 10,
    "cut {server}->{peer}": 5,
    "heal": 10,
    "elect {server}": 5,
    "pause {server}; tick {ticks}; resume {server}": 2,
    "hold {server}->* append; tick {ticks}; release": 1,
    "hold {server}->* append-reply; tick {ticks}; release": 1,
    "sync {server} off; tick {ticks}; sync {server} on": 2,
    "sync {server} off; tick {ticks}; tear {server} 200; sync {server} on": 2,
    "clock {server} 0.5": 1,
    "clock {server} 2": 1,
    "read {server} k1": 5,
    "transfer {server} {peer}": 3,
}


def random_play(seed: int) -> str:
    """The same seed gives the same text. Odd seeds run without pipelining."""
    rng = Random(seed)
    server_count = rng.choice([3, 3, 4, 5, 5, 7])
    servers = [f"s{number}" for number in range(1, server_count + 1)]
    lines = random_settings(rng, server_count, is_pipelining=seed % 2 == 0)
    ticks_left = rng.randint(200, 500)
    crash_count = 0
    while ticks_left > 0:
        ticks = min(ticks_left, rng.randint(1, 25))
        ticks_left -= ticks
        fault = random_fault(rng, servers)
        if fault == RESTART_ALL:
            crash_count = 0
        elif "crash" in fault or "tear" in fault:
            if crash_count > server_count // 2:
                continue
            crash_count += 1
        lines += [f"tick {ticks}", fault]
    lines.append("heal; restart all; tick 40")
    return "\n".join(lines) + "\n"


def random_settings(rng: Random, server_count: int, *, is_pipelining: bool) -> list[str]:
    min_timeout = rng.choice([8, 10, 15])
    return [
        f"cluster {server_count}",
        f"seed {rng.randint(1, 1_000_000)}",
        f"set election {min_timeout}..{min_timeout + rng.choice([4, 9, 15])}",
        f"set heartbeat {rng.choice([2, 3, 5])}",
        f"set delay 1..{rng.choice([1, 2, 3, 6])}",
        f"set loss {rng.choice([0, 2, 10, 25])}",
        f"set duplicate {rng.choice([0, 5, 20])}",
        f"set batch {rng.choice([1, 3, 64])}",
        f"set pipeline {'on' if is_pipelining else 'off'}",
        f"set inflight {rng.choice([1, 4, 8])}",
        f"set backtrack {rng.choice(['term', 'one'])}",
        f"set noop {rng.choice(['on', 'on', 'off'])}",
        f"set sync {rng.choice([0, 0, 0, 1, 4])}",
        f"set prevote {rng.choice(['off', 'off', 'on'])}",
        f"set checkquorum {rng.choice(['off', 'off', 'on'])}",
        f"set snapshot {rng.choice(['off', 'off', 2, 10])}",
        f"load {rng.choice([2, 4, 9])}",
    ]


def random_fault(rng: Random, servers: list[str]) -> str:
    [template] = rng.choices(list(FAULT_WEIGHTS), weights=list(FAULT_WEIGHTS.values()))
    server, peer = rng.sample(servers, 2)
    all_others = " ".join(name for name in servers if name != server)
    return template.format(server=server, peer=peer, all_others=all_others, ticks=rng.randint(5, 40))
