// Tests message history and `sync` responses with a real database: what they
// cover, and how many database rows they read.
#include "actors/reading/history.hpp"
#include "actors/reading/reader_queries.hpp"
#include "model/limits.hpp"
#include "storage/format/records.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "tests/fixtures/state_filler.hpp"

#include <doctest/doctest.h>
#include <rocksdb/db.h>

#include <map>
#include <random>

namespace history_test {

using namespace caucus;

namespace {

const user_id ann{"ann"};
const user_id bob{"bob"};
const conv_id tea{"g:1"};

using seq_list = std::vector<std::uint64_t>;

seq_list seqs(const std::vector<conv_entry>& entries) {
  seq_list out;
  for (const auto& entry : entries)
    out.push_back(entry.seq.value());
  return out;
}

frame::seq_range range(std::uint64_t from, std::uint64_t to) {
  return {message_seq{from}, message_seq{to}};
}

frame::msg_history newest(std::uint32_t limit = 0) {
  return {tea, {}, {}, limit};
}

frame::msg_history before(std::uint64_t seq, std::uint32_t limit = 0) {
  return {tea, message_seq{seq}, {}, limit};
}

frame::msg_history after(std::uint64_t seq, std::uint32_t limit = 0) {
  return {tea, {}, message_seq{seq}, limit};
}

frame::msg_history with_entries(frame::msg_history request) {
  request.entries = true;
  return request;
}

frame::msg_history filtered(history_filter filter, frame::msg_history request) {
  request.filter = filter;
  return request;
}

std::string body_of(std::uint64_t number, std::size_t padding = 0) {
  return '"' + std::to_string(number) + std::string(padding, 'x') + '"';
}

struct fixture {
  fixture() { fill.converse(tea, {ann, bob}); }

  std::uint64_t head() { return store.conversation(tea)->head.value(); }
  message_id next_id() {
    return snowflake::make(snowflake::epoch_ms + ++ms, node_id{1}, 0);
  }
  void say(std::uint64_t count, std::size_t bytes = 10) {
    fill.talk(tea, ann, head() + count, bytes);
  }
  /// Edits a message `times` times. Each new body contains the seq of its edit.
  void edit(std::uint64_t seq, std::uint64_t times = 1, std::size_t bytes = 0) {
    for (auto next = head() + 1; times > 0; --times, ++next)
      fill.put(shard_of(tea), edit_message{tea, ann, message_seq{seq},
                                           body_of(next, bytes), next_id()});
  }
  void pin(std::uint64_t seq, bool on = true) {
    fill.put(shard_of(tea), pin_message{.conv = tea,
                                        .from = ann,
                                        .target = message_seq{seq},
                                        .on = on,
                                        .id = next_id()});
  }
  void reply(std::uint64_t seq, bool is_thread_only = false) {
    fill.put(shard_of(tea), append_message{.conv = tea,
                                           .from = bob,
                                           .cid = "r" + std::to_string(ms),
                                           .body = "{}",
                                           .id = next_id(),
                                           .reply_to = message_seq{seq},
                                           .is_thread_only = is_thread_only});
  }
  void erase(std::uint64_t seq) {
    fill.put(shard_of(tea),
             delete_message{tea, ann, message_seq{seq}, next_id()});
  }

  /// Sets the oldest readable seq directly in the conversation's database row.
  /// Call this last, because the state machine caches the row.
  void set_first_seq(std::uint64_t seq) {
    auto row = store.conversation(tea).value();
    row.first_seq = message_seq{seq};
    const auto key = storage::data_keys{shard_of(tea)}.conversation(tea);
    REQUIRE(rocks.db->Put({}, rocks.data, key, storage::encode(row)).ok());
  }

  template <class Request>
  frame::history_page read(const Request& request, const user_id& user = {}) {
    const auto row = store.conversation(tea).value();
    const auto rows_before = rocks.counts.rows_read + rocks.counts.cache_hits;
    page_budget budget;
    auto page = history_reader{store, row, budget, user}.read(request);
    rows_read = rocks.counts.rows_read + rocks.counts.cache_hits - rows_before;
    return page;
  }

  sync_rows sync(frame::since_list since) {
    return load_sync(store, {bob, {{.conv = tea}}, std::move(since)});
  }
  frame::sync_row sync_row(std::uint64_t since) {
    return sync({{tea, message_seq{since}}}).rows.at(0);
  }

  caucus::test::shard_disk disk;
  storage::state_store& store = disk.db->state();
  const storage::rocks_handles& rocks = disk.db->handles();
  caucus::test::state_filler fill{*disk.db};
  unix_ms ms = 1'000'000;
  std::uint64_t rows_read = 0; // while reading the last page
};

} // namespace

TEST_CASE_FIXTURE(fixture, "any number of edits adds one row to a page") {
  say(20);
  (void)read(newest(10));
  const auto without_edits = rows_read;
  // The query reads 10 messages, one lookahead row, the conversation's row, and
  // whether the author is erased.
  CHECK(without_edits == 13);
  edit(20, 300);
  const auto page = read(newest(10));
  // The edits leave a gap in the message seqs, which causes one extra read of
  // `first_seq`, the oldest readable seq.
  CHECK(rows_read == without_edits + 1);
  CHECK(seqs(page.messages)
        == seq_list{11, 12, 13, 14, 15, 16, 17, 18, 19, 20});
  CHECK(page.messages.back().as<message_entry>()->body == body_of(320));
  CHECK(page.range == range(11, 320));
  CHECK(page.more);
  CHECK_FALSE(page.changed);
  say(5); // now the edits are in the middle of a page
  CHECK(read(newest(10)).range == range(16, 325));
  CHECK(rows_read == without_edits + 1);
}

TEST_CASE_FIXTURE(fixture,
                  "a page has system messages, and pins inside of messages") {
  say(2);
  pin(1);
  pin(2);
  pin(2, false);
  fill.put(shard_of(tea),
           update_conversation{
             .conv = tea, .from = ann, .title = "coffee", .id = next_id()});
  const auto page = read(newest());
  REQUIRE(seqs(page.messages) == seq_list{1, 2, 6});
  CHECK(page.messages[0].as<message_entry>()->pinned);
  CHECK_FALSE(page.messages[1].as<message_entry>()->pinned);
  CHECK(page.range == range(1, 6));
  CHECK_FALSE(page.more);
}

TEST_CASE_FIXTURE(fixture, "catching up returns each changed message once") {
  say(3);
  edit(3, 300);
  erase(1);
  say(1);
  edit(305);
  const auto page = read(after(3));
  CHECK(seqs(page.messages) == seq_list{305});
  CHECK(seqs(page.changed.value()) == seq_list{1, 3});
  CHECK(page.changed->front().as<tombstone_entry>() != nullptr);
  CHECK(page.range == range(4, 306));
  CHECK_FALSE(page.more);
  const auto row = sync_row(3);
  CHECK(row.messages == page.messages);
  CHECK(row.changed == page.changed);
  CHECK(row.range == page.range);
  CHECK(row.complete);
  CHECK_FALSE(sync({}).rows.at(0).changed);
}

TEST_CASE_FIXTURE(fixture, "catching up reads a limited number of changes") {
  constexpr auto most = limits::page_changes_max;
  say(1);
  edit(1, most + 5);
  const auto page = read(after(1));
  CHECK(rows_read < most + 10);
  CHECK(page.range == range(2, most + 1));
  CHECK(page.more);
  CHECK(read(after(most + 1)).range == range(most + 2, most + 6));
  const auto rows = sync({{tea, message_seq{1}}});
  CHECK(rows.more);
  CHECK(rows.rows.at(0).range == page.range);
  CHECK_FALSE(rows.rows.at(0).complete);
  CHECK(rows.work.messages >= most);
}

TEST_CASE_FIXTURE(fixture, "changed messages count for the limits of a page") {
  say(40);
  for (std::uint64_t seq = 1; seq <= 40; ++seq)
    edit(seq, 1, limits::body_bytes_max - 10);
  const auto few = read(after(40, 2));
  CHECK(seqs(few.changed.value()) == seq_list{1, 2});
  CHECK(few.range == range(41, 42));
  const auto fit = limits::page_bytes_max / limits::body_bytes_max - 1;
  const auto full = read(after(40, 100));
  CHECK(full.changed->size() == fit);
  CHECK(full.range == range(41, 40 + fit));
  CHECK(full.more);
}

TEST_CASE_FIXTURE(fixture, "`entries` returns the log itself") {
  say(2);
  edit(1, 2);
  say(1);
  auto page = read(with_entries(newest(3)));
  REQUIRE(seqs(page.messages) == seq_list{3, 4, 5});
  CHECK(page.messages[0].as<edit_entry>()->body == body_of(4));
  CHECK(page.range == range(3, 5));
  CHECK(page.more);
  page = read(with_entries(after(1, 4)));
  CHECK(seqs(page.messages) == seq_list{2, 3, 4, 5});
  CHECK_FALSE(page.more);
  CHECK_FALSE(page.changed);
}

TEST_CASE_FIXTURE(fixture, "a page outside of the log covers nothing") {
  say(3);
  CHECK(read(after(3)).range == range(4, 3));
  CHECK(read(after(UINT64_MAX)).range == range(4, 3));
  CHECK(read(before(0)).range == range(1, 0));
  CHECK(read(before(UINT64_MAX)).range == range(1, 3));
}

TEST_CASE_FIXTURE(fixture, "pages of any size cover the log without a gap") {
  std::mt19937 random{7};
  seq_list messages;
  for (int i = 0; i < 200; ++i) {
    const std::size_t bytes = random() % 2 == 0 ? 0 : 16'000;
    if (messages.empty() || random() % 3 == 0) {
      say(1, bytes);
      messages.push_back(head());
    } else {
      edit(messages[random() % messages.size()], 1, bytes);
    }
  }
  for (const std::uint32_t limit : {1, 7, 100})
    for (const bool entries : {false, true})
      for (const bool backwards : {false, true}) {
        CAPTURE(limit);
        std::map<std::uint64_t, int> times;
        auto edge = backwards ? head() + 1 : 0;
        for (bool more = true; more;) {
          auto request = backwards ? before(edge, limit) : after(edge, limit);
          request.entries = entries;
          const auto page = read(request);
          const auto [from, to] = page.range.value();
          REQUIRE(from <= to);
          REQUIRE((backwards ? to.value() + 1 : from.value() - 1) == edge);
          for (const auto seq : seqs(page.messages))
            ++times[seq];
          edge = (backwards ? from : to).value();
          more = page.more;
        }
        CHECK(edge == (backwards ? 1 : head()));
        CHECK(times.size() == (entries ? head() : messages.size()));
        CHECK(
          std::ranges::all_of(times, [](auto one) { return one.second == 1; }));
      }
}

TEST_CASE_FIXTURE(fixture, "nobody reads an entry before first_seq") {
  say(5);
  pin(2);
  edit(1);
  edit(4);
  set_first_seq(4);
  for (const auto& request : {newest(), after(0), after(1)}) {
    const auto page = read(request);
    CHECK(seqs(page.messages) == seq_list{4, 5});
    CHECK(page.range == range(4, 8));
    CHECK(page.first_seq == message_seq{4});
    CHECK_FALSE(page.more);
    CHECK(seqs(read(with_entries(request)).messages)
          == seq_list{4, 5, 6, 7, 8});
  }
  CHECK(read(before(3)).range == range(4, 3));
  CHECK(seqs(read(after(5)).changed.value()) == seq_list{4});
  CHECK(read(frame::conv_pins{tea}).messages.empty());
  const auto load = [&](std::uint64_t seq) {
    return load_entry(store, *store.conversation(tea), message_seq{seq},
                      store.erasures(shard_of(tea)));
  };
  CHECK_FALSE(load(3));
  CHECK_FALSE(load(7)->as<edit_entry>()->body);
}

TEST_CASE_FIXTURE(fixture, "sync and the unread count begin at first_seq") {
  say(5);
  set_first_seq(4);
  for (const auto& row : {sync_row(1), sync({}).rows.at(0)}) {
    CHECK(seqs(row.messages) == seq_list{4, 5});
    CHECK(row.range == range(4, 5));
    CHECK(row.complete);
    CHECK(row.summary.unread == 2);
    CHECK_FALSE(is_former(row.summary.conv, message_seq{1}));
  }
  set_first_seq(6); // no message is left
  CHECK(sync_row(1).range == range(6, 5));
  CHECK(sync_row(1).complete);
  const auto listed = load_summaries(store, {bob, {{.conv = tea}}}).at(0);
  CHECK(listed.unread == 0);
  CHECK_FALSE(listed.last);
}

TEST_CASE_FIXTURE(fixture, "a thread's pages read only its own replies") {
  say(2);
  reply(1);
  reply(2);
  say(500);
  reply(3);
  reply(1);
  const auto read_thread = [&](frame::msg_history request) {
    request.thread = message_seq{1};
    return read(request);
  };
  const auto last = read_thread(newest(2));
  CHECK(seqs(last.messages) == seq_list{505, 506});
  CHECK(last.more);
  CHECK(last.range == range(505, 506));
  CHECK(rows_read < 10);
  CHECK(seqs(read_thread(before(505)).messages) == seq_list{3});
  CHECK(read_thread(after(0, 2)).range == range(1, 505));
  CHECK_FALSE(read_thread(after(3, 2)).more);
  set_first_seq(4);
  CHECK(seqs(read_thread(newest()).messages) == seq_list{505, 506});
}

TEST_CASE_FIXTURE(fixture, "thread-only replies do not fill a timeline page") {
  constexpr auto timeline = history_filter::timeline;
  say(3);
  for (int i = 0; i < 200; ++i)
    reply(3, true);
  // The tombstone of a reply is thread-only too.
  fill.put(shard_of(tea), delete_message{tea, bob, message_seq{4}, next_id()});
  reply(3);
  const auto last = read(filtered(timeline, newest(2)));
  CHECK(seqs(last.messages) == seq_list{3, 205});
  CHECK(last.range == range(3, 205));
  CHECK(last.more);
  CHECK(last.skipped.empty());
  const auto first = read(filtered(timeline, before(3)));
  CHECK(seqs(first.messages) == seq_list{1, 2});
  CHECK_FALSE(first.more);
  const auto forward = read(filtered(timeline, after(2)));
  CHECK(seqs(forward.messages) == seq_list{3, 205});
  CHECK(forward.range == range(3, 205));
  CHECK_FALSE(forward.more);
  CHECK(read(filtered(timeline, after(0, 2))).range == range(1, 2));
}

TEST_CASE_FIXTURE(fixture, "a filter that skips nothing reads no extra row") {
  say(200);
  const auto plain = read(newest());
  const auto plain_rows = rows_read;
  const auto page = read(filtered(history_filter::timeline, newest()));
  CHECK(rows_read <= plain_rows);
  CHECK(page.messages == plain.messages);
  CHECK(page.range == plain.range);
  CHECK(page.more);
}

TEST_CASE_FIXTURE(fixture,
                  "the filter `own` lists the messages that it skips") {
  using range_list = std::vector<frame::seq_range>;
  say(3);
  reply(2);
  say(1);
  edit(1);
  say(2);
  for (const auto& request : {newest(), after(0)}) {
    const auto page = read(filtered(history_filter::own, request), bob);
    CHECK(seqs(page.messages) == seq_list{4});
    CHECK(page.skipped == range_list{range(1, 3), range(5, 5), range(7, 8)});
    CHECK(page.range == range(1, 8));
    CHECK_FALSE(page.more);
  }
  set_first_seq(5);
  const auto rest = read(filtered(history_filter::own, after(0)), bob);
  CHECK(rest.messages.empty());
  CHECK(rest.skipped == range_list{range(5, 5), range(7, 8)});
}

TEST_CASE_FIXTURE(fixture,
                  "the filter `own` reads only the blocks in which the "
                  "user has something") {
  say(300);
  edit(1, 3);
  pin(2);
  reply(2);
  const auto own = head();
  say(2000);
  edit(5);
  erase(400);
  say(300);
  seq_list others;
  for (const auto& entry :
       store.messages(tea, {}, message_seq{head() + 1}, head(), false))
    if (entry.is_message() && entry.seq.value() != own)
      others.push_back(entry.seq.value());
  for (const auto& request : {newest(), after(0)}) {
    const auto page = read(filtered(history_filter::own, request), bob);
    CHECK(rows_read < 300);
    CHECK(seqs(page.messages) == seq_list{own});
    seq_list skipped;
    for (const auto& [from, to] : page.skipped)
      for (auto seq = from.value(); seq <= to.value(); ++seq)
        skipped.push_back(seq);
    CHECK(skipped == others);
    CHECK_FALSE(page.more);
  }
}

TEST_CASE_FIXTURE(fixture,
                  "the filter `own` finds each kind of imported message") {
  imported_message message{next_id(), bob, "c", "{}", {}, 1};
  SUBCASE("a deleted one") {
    message.deleted_ms = 2;
  }
  SUBCASE("one from another user's webhook") {
    message.hook = "CI";
    message.hook_creator = ann;
  }
  SUBCASE("a decided request") {
    message.from = ann;
    message.buttons.emplace().decision.emplace().by = bob;
  }
  fill.put(shard_of(tea), import_messages{tea, {message}, true});
  CHECK(seqs(read(filtered(history_filter::own, after(0)), bob).messages)
        == seq_list{1});
}

TEST_CASE_FIXTURE(fixture, "a filtered page ends after a bounded scan") {
  // Each batch ends at its second message.
  constexpr std::uint64_t scanned = 2 * limits::history_batches_max;
  say(scanned + 5, limits::page_bytes_max / 2);
  const auto own = [&](const frame::msg_history& request) {
    return read(filtered(history_filter::own, request), bob);
  };
  // Without this row, the block may have messages of any user.
  const auto authors = storage::data_keys{shard_of(tea)}.authors(
    tea, storage::authors_row::block_of(message_seq{1}));
  REQUIRE(rocks.db->Delete({}, rocks.data, authors).ok());
  const auto first = own(after(0));
  CHECK(first.messages.empty());
  CHECK(first.range == range(1, scanned));
  CHECK(first.more);
  CHECK(own(after(scanned)).range == range(scanned + 1, scanned + 5));
  CHECK_FALSE(own(after(scanned)).more);
  const auto last = own(newest());
  CHECK(last.range == range(6, scanned + 5));
  CHECK(last.more);
  CHECK_FALSE(own(before(6)).more);
}

TEST_CASE_FIXTURE(fixture,
                  "msg.get returns only messages, in the asked order") {
  say(3);
  erase(1);
  frame::msg_get request{tea};
  for (const std::uint64_t seq : {3, 4, 99, 0, 1})
    request.seqs.emplace_back(seq);
  CHECK(seqs(read(request).messages) == seq_list{3, 1});
}

} // namespace history_test
