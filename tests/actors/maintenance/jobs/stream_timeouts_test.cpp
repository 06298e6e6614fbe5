// Tests when a streamed message times out because its writer has stopped
// appending.
#include "actors/maintenance/jobs/stream_timeouts.hpp"
#include "tests/fixtures/state_filler.hpp"

#include <doctest/doctest.h>

namespace stream_timeouts_test {

using namespace caucus;

TEST_CASE("a stream times out one full interval after its last append") {
  const user_id ann{"ann"};
  const conv_id tea{"g:1"};
  const auto shard = shard_of(tea);
  test::shard_disk disk;
  storage::state_store& store = disk.db->state();
  test::state_filler fill{*disk.db};
  fill.converse(tea, {ann});
  fill.put(shard, append_message{.conv = tea,
                                 .from = ann,
                                 .cid = "c",
                                 .body = R"({"text":""})",
                                 .stream = stream_start{9}});
  stream_timeouts watch;
  const auto silent_at
    = [&](mono_ms now) { return watch.find_silent(store, shard, 100, now); };
  CHECK(silent_at(5000).empty());
  fill.put(shard, append_texts{tea, {{ann, message_seq{1}, 0, ""}}});
  CHECK(silent_at(5100).empty());
  CHECK(silent_at(5199).empty());
  CHECK(silent_at(5200).at(0).conv == tea);
  CHECK(silent_at(5299).empty());
  CHECK(silent_at(5300).at(0).author == ann);
}

} // namespace stream_timeouts_test
