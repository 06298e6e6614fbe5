// A backup and frequent purges must both finish.
#include "actors/backup/snapshot_revocation.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace caucus::snapshot_revocation_test {

/// A backup reads shards of `pages` pages each, and a purge starts `period`
/// reads after the last one has finished.
struct race {
  race(int pages, int period) : pages(pages), period(period) {}

  void read_page() {
    if (rules.note_read(shard_id{shard}))
      return restart();
    ++reads;
    if (++page == pages) {
      page = 0;
      ++shard;
    }
    if (rules.is_purge_waiting())
      longest_wait = std::max(longest_wait, reads - purged_at - period);
    else if (reads - purged_at >= period && rules.note_purge())
      restart();
  }

  void restart() {
    rules.note_snapshot();
    page = 0;
    purged_at = reads;
  }

  int pages;
  int period;
  snapshot_revocation rules;
  std::uint16_t shard = 0;
  int page = 0;
  int reads = 0;
  int purged_at = 0;
  int longest_wait = 0;
};

TEST_CASE("no shard is read more than twice, and a purge waits for one shard") {
  constexpr int shards = 4;
  for (int pages = 1; pages < 12; ++pages)
    for (int period = 1; period < 30; ++period) {
      CAPTURE(pages);
      CAPTURE(period);
      race run{pages, period};
      while (run.shard < shards && run.reads < 2 * pages * shards)
        run.read_page();
      CHECK(run.shard == shards);
      CHECK(run.longest_wait < pages);
    }
}

TEST_CASE("a purge never waits for a replica that the backup does not read") {
  snapshot_revocation rules;
  for (int i = 0; i < 3; ++i) {
    rules.note_snapshot();
    CHECK(rules.note_purge());
  }
}

} // namespace caucus::snapshot_revocation_test
