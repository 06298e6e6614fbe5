// A machine's disk: real RocksDB on files in memory.
#pragma once

#include "storage/rocks/database.hpp"
#include "tests/simulator/cluster/event_loop.hpp"

namespace caucus::simulator {

class disk {
public:
  explicit disk(event_loop& loop);
  ~disk();

  /// Recovers the database. Its previous instance is abandoned, not closed.
  /// `wait` is called before each sync, with the time that the sync takes.
  storage::database& open(std::size_t appliers,
                          std::function<void(micros)> wait);

  /// Keeps a random part of each file's unsynced end.
  void lose_power();

  /// Waits for RocksDB's flushes and compactions, which run on real threads.
  /// They must not overlap the next event, or a seed would not replay.
  void finish_background_work();

  /// While the disk is slow, an operation takes up to this much longer.
  micros slowness = 0;
  /// Added to every sync.
  micros sync_delay = 0;

private:
  struct parts;

  event_loop& loop_;
  micros sync_time_;
  std::unique_ptr<parts> parts_;
};

} // namespace caucus::simulator
