// Searches in real tables, with real indexes.
#include "model/limits/search.hpp"
#include "model/snowflake.hpp"
#include "search/finder.hpp"
#include "tests/fixtures/temp_dir.hpp"
#include "tests/storage/store_fixture.hpp"

#include <random>

namespace finder_test {

using namespace caucus;
using seqs = std::vector<std::uint64_t>;

const user_id ann{"ann"};
const conv_id club{"g:1"};

std::string body_of(const std::string& text) {
  return R"({"text":")" + text + "\"}";
}

struct rig {
  rig() {
    restart();
    create(club);
  }

  void restart(std::size_t open_files = 200) {
    index.emplace(db->state(),
                  search::index_options{dir.path(), open_files, [this] {
                                          if (on_step)
                                            std::exchange(on_step, {})();
                                          return has_room;
                                        }});
  }

  void apply(const conv_id& conv, const command& change) {
    REQUIRE(test::applier{db->state()}(conv, change).error == errc::none);
  }

  message_id next_id() {
    return snowflake::make(snowflake::epoch_ms + ++ids, node_id{1}, 0);
  }

  void create(const conv_id& conv) {
    apply(conv, create_conversation{conv, conv_kind::group, ann, "", {ann}, 1});
    convs.push_back(conv);
  }

  void say(const std::string& text, std::size_t times = 1,
           const conv_id& conv = club, unix_ms ts = 0) {
    while (times > 0) {
      import_messages batch{conv, {}, true};
      for (; times > 0 && batch.messages.size() < 64; --times)
        batch.messages.push_back(
          {next_id(), ann, std::to_string(ids), body_of(text), {}, ts});
      apply(conv, batch);
    }
  }

  void run_round() {
    index->begin_round();
    while (index->step())
      continue;
  }

  /// Reads all pages.
  seqs find(const std::string& text, const user_id& user = ann) {
    seqs found;
    times.clear();
    last = {};
    pages = 0;
    do {
      const auto full = found.size() + page_size;
      last = search::find_messages(
        db->state(), *index, {{text, {}}, user, convs, last.stopped_at},
        [&](const frame::matched_message& row, const std::string&) {
          if (found.size() == full)
            return false;
          found.push_back(row.message.seq.value());
          times.push_back(row.message.ts);
          return true;
        });
      REQUIRE(++pages < 100);
    } while (!last.stopped_at.empty());
    return found;
  }

  test::temp_dir dir;
  std::unique_ptr<storage::database> db = test::open_in_memory();
  std::optional<search::node_index> index;
  std::vector<conv_id> convs;
  std::function<void()> on_step; // runs once, before the next write
  bool has_room = true;
  unix_ms ids = 0;
  std::size_t page_size = 7;
  // Of the last `find`:
  search::outcome last;
  std::vector<unix_ms> times;
  int pages = 0;
};

TEST_CASE_FIXTURE(rig, "a search follows edits and deletions at once") {
  SUBCASE("with open indexes") {}
  SUBCASE("with indexes that are closed after each use") {
    restart(0);
  }
  run_round();
  say("green tea", 3);
  CHECK(find("tea") == seqs{3, 2, 1});
  apply(club, edit_message{club, ann, message_seq{1},
                           body_of("black tea teapot"), next_id()});
  apply(club, delete_message{club, ann, message_seq{2}, next_id()});
  CHECK(find("tea") == seqs{3, 1});
  CHECK(find("green") == seqs{3});
  CHECK(find("black tea") == seqs{1});
  CHECK(last.is_complete);
  apply(club, delete_conversation{club, ann, true});
  convs.clear();
  create(club);
  say("new tea");
  CHECK(find("tea").size() == 1);
  CHECK(index->failures() == 0);
}

TEST_CASE_FIXTURE(rig, "only members find a message") {
  say("tea");
  CHECK(find("tea", user_id{"eve"}).empty());
  create(conv_id{"g:2"});
  CHECK(find("tea", user_id{"eve"}).empty());
}

TEST_CASE_FIXTURE(
  rig,
  "pages have each match once, by time, even if times are mixed or equal") {
  for (int i = 2; convs.size() < 4; ++i) // equal rowids need one shard
    if (const conv_id conv{"g:" + std::to_string(i)};
        shard_of(conv) == shard_of(club))
      create(conv);
  say("coffee", search::block_seqs - 20);
  std::mt19937 random{1};
  std::vector<unix_ms> sent;
  for (std::size_t i = 0; i < 200; ++i) {
    sent.push_back(1 + static_cast<unix_ms>(random() % 5));
    say("tea", 1, convs[i % 4], sent.back());
    if (i % 3 == 0)
      run_round();
  }
  find("tea");
  std::sort(sent.rbegin(), sent.rend());
  CHECK(times == sent);
}

TEST_CASE_FIXTURE(rig,
                  "a page ends at its budget, and the next one gets further") {
  const std::string stem(limits::search_term_bytes_max, 'a');
  const auto wanted = stem + 'b';
  say(wanted);
  say(stem + R"(","padding":")" + std::string(16'000, 'x'), 300);
  CHECK(find(wanted) == seqs{1});
  CHECK_FALSE(last.is_complete); // too much to index on the way
  run_round();
  CHECK(find(wanted) == seqs{1});
  CHECK(last.is_complete);
  CHECK(pages == 2);
}

TEST_CASE_FIXTURE(rig, "without room the index only shrinks, and says so") {
  say("tea");
  run_round();
  has_room = false;
  say("tea");
  run_round();
  CHECK(find("tea") == seqs{1});
  CHECK_FALSE(last.is_complete);
  CHECK(index->purge(shard_of(club), false));
  CHECK(std::filesystem::is_empty(dir.path()));
  has_room = true;
  CHECK(find("tea") == seqs{2, 1});
}

TEST_CASE_FIXTURE(rig,
                  "after a restart, the indexer finds what it has missed") {
  say("tea");
  index->begin_round();
  restart();
  run_round();
  CHECK(index->shards_behind() == 0);
  has_room = false; // so that the search cannot help
  CHECK(find("tea") == seqs{1});
}

TEST_CASE_FIXTURE(rig, "an index of another store is built again") {
  say("tea");
  run_round();
  db = test::open_in_memory();
  restart();
  convs.clear();
  create(club);
  say("coffee", 2);
  CHECK(find("coffee").empty());
  CHECK_FALSE(last.is_complete);
  CHECK(find("coffee") == seqs{2, 1});
}

TEST_CASE_FIXTURE(rig, "the index goes with its replica") {
  say("tea");
  run_round();
  REQUIRE(db->log().drop(shard_of(club)).ok());
  run_round();
  CHECK(std::filesystem::is_empty(dir.path()));
}

TEST_CASE_FIXTURE(rig, "searches find new messages while a purge runs") {
  say("tea");
  run_round();
  seqs meanwhile;
  on_step = [&] {
    say("tea");
    meanwhile = find("tea");
  };
  CHECK(index->purge(shard_of(club), false));
  CHECK(meanwhile == seqs{2, 1});
  has_room = false; // so that the search cannot help
  CHECK(find("tea") == seqs{2, 1});
}

TEST_CASE_FIXTURE(rig, "a search pays for each word that it compares") {
  std::string text;
  for (int i = 0; i < 1000; ++i)
    text += "a ";
  say(text);
  run_round();
  REQUIRE(find("a") == seqs{1});
  const auto price_of_one = last.work.units();
  REQUIRE(find(text.substr(0, limits::search_text_bytes_max)) == seqs{1});
  CHECK(last.work.units() > 10 * price_of_one);
}

} // namespace finder_test
