// Tests when a snapshot is due, and how much of the Raft log is kept.
#include "actors/replica/log_retention.hpp"

#include <doctest/doctest.h>

namespace log_retention_test {

using namespace caucus;
using namespace std::chrono_literals;

namespace {

constexpr std::size_t kib = 1024;

log_bounds small() {
  log_bounds out;
  out.trailing_entries = 100;
  out.trailing_entries_alone = 10;
  out.trailing_bytes = 1024 * kib;
  out.every_entries = 50;
  out.every_bytes = 512 * kib;
  out.keep_time = 10min;
  out.keep_timeout = 30s;
  return out;
}

void append(log_retention& log, std::uint64_t from, std::uint64_t to,
            std::size_t bytes = 10) {
  const auto payload = std::make_shared<const std::string>(bytes, 'x');
  for (auto i = from; i <= to; ++i)
    log.appended({log_index{i}, log_term{1}, entry_kind::command, payload});
}

/// Returns the index of the first Raft log entry that compaction keeps.
std::uint64_t first(log_retention& log, std::uint64_t snapshot, mono_ms now = 0,
                    bool alone = false) {
  return snapshot + 1 - log.trailing(log_index{snapshot}, alone, now);
}

} // namespace

TEST_CASE("a snapshot is due after a number of entries") {
  log_retention log{small()};
  CHECK_FALSE(log.due(log_index{0}, log_index{0}));
  CHECK_FALSE(log.due(log_index{149}, log_index{100}));
  CHECK(log.due(log_index{150}, log_index{100}));
}

TEST_CASE("a snapshot is due after a number of bytes, however few entries") {
  log_retention log{small()};
  append(log, 101, 105, 100 * kib);
  CHECK_FALSE(log.due(log_index{105}, log_index{101}));
  append(log, 106, 107, 100 * kib);
  CHECK(log.due(log_index{107}, log_index{101}));
  CHECK_FALSE(log.due(log_index{107}, log_index{107}));
}

TEST_CASE(
  "entries are kept behind a snapshot, fewer if no follower needs them") {
  log_retention log{small()};
  CHECK(first(log, 60) == 1);
  CHECK(first(log, 1000) == 901);
  CHECK(first(log, 1000, 0, true) == 991);
}

TEST_CASE("large entries are kept only up to the byte limit") {
  log_retention log{small()};
  append(log, 1, 90, 128 * kib); // the byte limit fits 8 such entries
  const auto kept = 90 + 1 - first(log, 90);
  CHECK(kept >= 8);
  CHECK(kept <= 10);
  append(log, 91, 1000); // small entries again
  CHECK(first(log, 1000) == 901);
}

TEST_CASE("entries from before the start do not count") {
  log_retention log{small()};
  append(log, 501, 502, 300 * kib);
  CHECK(first(log, 502) == 403);
}

TEST_CASE(
  "truncated entries and those before a received snapshot do not count") {
  log_retention log{small()};
  append(log, 1, 10);
  append(log, 11, 20, 200 * kib);
  log.truncated(log_index{11});
  append(log, 11, 20);
  CHECK(first(log, 20) <= 11);
  log.restarted();
  append(log, 1001, 1010);
  CHECK_FALSE(log.due(log_index{1010}, log_index{1000}));
}

TEST_CASE("entries are kept for a follower that is catching up") {
  log_retention log{small()};
  log.follower(replica_id{2}, log_index{500}, 0);
  CHECK(first(log, 1000, 0) == 501);
  log.follower(replica_id{2}, log_index{700}, 20'000);
  CHECK(first(log, 1200, 40'000) == 701);
}

TEST_CASE("no entries are kept for a follower that makes no progress") {
  log_retention log{small()};
  log.follower(replica_id{2}, log_index{500}, 0);
  log.follower(replica_id{2}, log_index{500}, 40'000);
  CHECK(first(log, 1000, 40'000) == 901);
}

TEST_CASE("a follower that is too slow is given up after a while") {
  log_retention log{small()};
  mono_ms now = 0;
  std::uint64_t match = 500;
  for (; now < 600'000; now += 10'000) {
    log.follower(replica_id{2}, log_index{++match}, now);
    CHECK(first(log, 10'000, now) == match + 1);
  }
  log.follower(replica_id{2}, log_index{++match}, now);
  CHECK(first(log, 10'000, now) == 9901);
}

TEST_CASE("a follower that falls behind again gets new time to catch up") {
  log_retention log{small()};
  log.follower(replica_id{2}, log_index{500}, 0);
  CHECK(first(log, 1000, 0) == 501);
  log.follower(replica_id{2}, log_index{1990}, 500'000);
  CHECK(first(log, 2000, 500'000) == 1901);
  log.follower(replica_id{2}, log_index{2000}, 700'000);
  CHECK(first(log, 5000, 700'000) == 2001);
}

TEST_CASE(
  "no entries are kept for followers that are unknown or of an earlier term") {
  log_retention log{small()};
  log.follower(replica_id{2}, log_index{0}, 0);
  CHECK(first(log, 1000, 0) == 901);
  log.follower(replica_id{2}, log_index{500}, 0);
  log.forget_followers();
  CHECK(first(log, 1000, 0) == 901);
}

TEST_CASE(
  "entries are kept for an absent member, within the time and the size limit") {
  auto bounds = small();
  bounds.absence_entries = 5000;
  constexpr mono_ms wait_max = 600'000;
  for (mono_ms away = 1000; away < 3 * wait_max; away *= 2) {
    CAPTURE(away);
    log_retention log{bounds};
    for (mono_ms now = 0; now <= away; now += 1000)
      log.absent(replica_id{2}, now, wait_max);
    const bool is_awaited = away < wait_max;
    const auto returned = away + 500; // it has made no progress yet
    CHECK(log.is_awaited(log_index{3000}, returned) == is_awaited);
    CHECK(first(log, 3000, returned) == (is_awaited ? 2 : 2901));
    CHECK(first(log, 9000, returned) == (is_awaited ? 4001 : 8901));
    CHECK(first(log, 9000, 2 * away + 1) == 8901);
    log.absent(replica_id{2}, 2 * away + 60'000, wait_max); // another absence
    CHECK(log.is_awaited(log_index{9000}, 2 * away + 60'000));
  }
}

TEST_CASE("a member that has returned is awaited while it catches up") {
  log_retention log{small()};
  log.follower(replica_id{2}, log_index{500}, 0);
  for (mono_ms now = 0; now < 590'000; now += 5000) {
    log.absent(replica_id{2}, now, 600'000);
    CHECK(first(log, 3000, now) <= 501);
  }
  log.follower(replica_id{2}, log_index{900}, 690'000);
  CHECK(first(log, 3000, 700'000) == 901);
  CHECK(log.is_awaited(log_index{901}, 700'000));
  CHECK_FALSE(log.is_awaited(log_index{900}, 700'000));
}

TEST_CASE("entries stay until they are backed up, within the limits") {
  auto bounds = small();
  bounds.backup_entries = 1000;
  bounds.backup_bytes = 4096 * kib;
  log_retention log{bounds};
  const auto trailing = [&log](std::uint64_t snapshot, std::uint64_t held) {
    return log.trailing(log_index{snapshot}, true, 0, log_index{held});
  };
  append(log, 1, 2000);
  CHECK(trailing(2000, 0) == 10);
  CHECK(trailing(2000, 2000) == 10);
  CHECK(trailing(2000, 1501) == 500);
  CHECK(trailing(2000, 1) == 1000);
  CHECK(log.backup_target(log_index{2000}) == log_index{1750});
  append(log, 2001, 2100, 128 * kib);
  CHECK(trailing(2100, 1501) == 33);
  CHECK(log.backup_target(log_index{2100}) == log_index{2091});
}

TEST_CASE("a long log from 1.0.0 loses its first entry without new writes") {
  log_retention log;
  shard_log found{.payload_bytes = 2 * limits::snapshot_chunk_bytes};
  found.entries.emplace_back().index = log_index{1};
  log.loaded(found);
  CHECK(log.due(log_index{9000}, log_index{8192}));
  CHECK(first(log, 9000) == 2);
  CHECK_FALSE(log.due(log_index{9001}, log_index{9000}));
}

} // namespace log_retention_test
