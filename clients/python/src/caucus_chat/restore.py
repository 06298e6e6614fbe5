"""Finds where to resume each conversation after the server was restored from a backup or snapshot.

A restored server reuses seqs, and its clock may be behind. It guarantees only that new events have higher ids than all
surviving events. So if a remembered event has survived, all events with lower ids are old. Any other event may be new.
"""

import heapq
from collections.abc import AsyncIterator
from dataclasses import dataclass

_RECENT_MAX = 1000
"""Maximum number of recent event ids kept in memory. The oldest is evicted first."""
_SAMPLES_MAX = 32
"""Maximum number of sampled event ids in `position`, which applications save after every event."""
_TEN_MINUTES = 600_000 << 22
"""A difference between ids, which start with a timestamp. Samples younger than this are spaced about evenly."""


@dataclass
class RestorePoint:
    seqs: dict[str, int]
    """The seq after which each conversation resumes."""
    is_safe: bool
    """False if `seqs` was estimated from timestamps, and so depends on the restored server's clock."""


class KnownIds:
    """The ids of received events: all recent ones, and samples that become sparser with age."""

    def __init__(self, newest: int, samples: list[int], recent: dict[tuple[str, int], int]) -> None:
        self.newest = newest
        self.samples = samples
        self._recent = recent  # (conv, seq) -> id

    def add(self, conv: str, seq: int, id_: int) -> None:
        self.newest = max(self.newest, id_)
        self._recent[conv, seq] = id_
        if len(self._recent) > _RECENT_MAX:
            del self._recent[next(iter(self._recent))]
        ids = self.samples = sorted({*self.samples, id_})
        if len(ids) > _SAMPLES_MAX:  # drop the sample that leaves the smallest gap for its age
            now = ids[-1] + _TEN_MINUTES
            del ids[min(range(1, len(ids) - 1), key=lambda i: (ids[i + 1] - ids[i - 1]) / (now - ids[i + 1]))]

    async def rewind(
        self, logs: dict[str, AsyncIterator[tuple[int, int]]], survivor: int, replay_max: float
    ) -> RestorePoint:
        """Merges `logs`, which yield (id, seq) newest first, until it reaches a remembered event.

        `survivor` is an id that is known to have survived, or 0. Falls back to timestamps if more than `replay_max`
        events may or may not be new.
        """
        known = {self.newest, *self.samples, *self._recent.values()}
        safe = dict.fromkeys(logs, 0)
        by_time: dict[str, int] = {}
        uncertain = 0
        heap: list[tuple[int, str, int]] = []

        async def advance(conv: str) -> None:
            if entry := await anext(logs[conv], None):
                heapq.heappush(heap, (-entry[0], conv, entry[1]))

        for conv in logs:
            await advance(conv)
        while heap:
            negated, conv, seq = heapq.heappop(heap)
            id_ = -negated
            if self._recent.get((conv, seq), id_) != id_ or 0 < self.newest < id_:
                await advance(conv)  # never received
            elif id_ in known or id_ <= survivor:
                survivor = max(survivor, id_)
                safe[conv] = seq
            else:
                by_time.setdefault(conv, seq)
                uncertain += 1
                if uncertain <= replay_max:
                    await advance(conv)
        seqs = safe if uncertain <= replay_max else safe | by_time
        self._recent = {key: id_ for key, id_ in self._recent.items() if key[1] <= seqs.get(key[0], 0)}
        return RestorePoint(seqs, is_safe=uncertain <= replay_max)
