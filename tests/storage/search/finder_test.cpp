// Tests search with real tables and real indexes.
#include "model/limits/search.hpp"
#include "model/snowflake.hpp"
#include "storage/rocks/rocks_handles.hpp"
#include "storage/search/finder.hpp"
#include "support/scripts.hpp"
#include "tests/fixtures/temp_dir.hpp"
#include "tests/storage/store_fixture.hpp"

#include <fstream>
#include <random>
#include <sstream>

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
                  search::index_options{dir.path(), open_files,
                                        [this] { return has_room; }});
  }

  void apply(const conv_id& conv, const command& change) {
    REQUIRE(test::applier{*db}(conv, change).error == errc::none);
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

  bool purge() { return index->purge(shard_of(club), false); }

  void edit(std::uint64_t seq, const std::string& text,
            const conv_id& conv = club) {
    apply(conv,
          edit_message{conv, ann, message_seq{seq}, body_of(text), next_id()});
  }

  /// Creates conversations in the shard of `club`, until there are `count`.
  void fill_shard(std::size_t count) {
    for (int i = 2; convs.size() < count; ++i)
      if (const conv_id conv{"g:" + std::to_string(i)};
          shard_of(conv) == shard_of(club))
        create(conv);
  }

  /// Returns the number of rows that indexing and purging read.
  std::uint64_t count_purge() {
    const auto before = db->handles().counts.rows_read.load();
    run_round();
    REQUIRE(purge());
    return db->handles().counts.rows_read - before;
  }

  bool has_bytes(const std::string& text) const {
    std::ostringstream bytes;
    for (const auto& file : std::filesystem::directory_iterator{dir.path()})
      if (file.file_size() > 0)
        bytes << std::ifstream{file.path()}.rdbuf();
    return bytes.str().find(text) != std::string::npos;
  }

  /// Searches for `text`, and returns the seqs from all result pages.
  seqs find(const std::string& text, const user_id& user = ann) {
    seqs found;
    times.clear();
    last = {};
    pages = 0;
    do {
      const auto full = found.size() + page_size;
      last = search::find_messages(
        db->state(), *index, {{text, filter}, user, convs, last.stopped_at},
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
  frame::search_filter filter;
  bool has_room = true;
  unix_ms ids = 0;
  std::size_t page_size = 7;
  // The results of the last `find`.
  search::outcome last;
  std::vector<unix_ms> times;
  int pages = 0;
};

TEST_CASE_FIXTURE(rig,
                  "a time or an author narrows a search, and needs no text") {
  page_size = 1;
  // Imported messages may arrive out of time order.
  for (const unix_ms ts : {30, 10, 20, 40, 20})
    say(ts == 30 ? "coffee" : "tea", 1, club, ts);
  CHECK(find("").empty());
  filter = {.since_ms = 20, .until_ms = 40};
  CHECK(find("") == seqs{1, 5, 3});
  CHECK(find("tea") == seqs{5, 3});
  CHECK(find("", user_id{"eve"}).empty());
  filter = {.from = ann, .until_ms = 11};
  CHECK(find("") == seqs{2});
  filter = {.from = user_id{"eve"}};
  CHECK(find("").empty());
}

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

TEST_CASE_FIXTURE(rig,
                  "a search costs the same for a removed word as for any") {
  for (int i = 0; i < 600; ++i)
    say(i == 300 ? "alpha omega" : "filler" + std::to_string(i));
  run_round();
  const auto remove = [this] {
    apply(club, delete_message{club, ann, message_seq{301}, next_id()});
  };
  SUBCASE("after a deletion") {
    remove();
  }
  SUBCASE("after an edit") {
    edit(301, "tea");
  }
  SUBCASE("after a deletion that release 1.2 has noted") {
    remove();
    run_round();
    index.reset();
    search::sqlite_connection{
      dir.path() / (std::to_string(shard_of(club).value()) + ".sqlite")}
      .run_script("UPDATE segments SET is_stale = 1 WHERE is_stale;"
                  "DELETE FROM edits");
    restart();
  }
  run_round();
  const auto count_work = [this](const char* text) {
    CHECK(find(text).empty());
    return last.work.rows;
  };
  CHECK(count_work("alpha") == count_work("alphb"));
  CHECK(count_work("alpha omega") == count_work("alphb omegb"));
  CHECK(index->failures() == 0);
}

TEST_CASE_FIXTURE(rig,
                  "only a conversation with a candidate costs a row, and a "
                  "hidden candidate changes no cost") {
  fill_shard(20);
  for (const auto& conv : convs)
    say("coffee", 1, conv);
  say("tea");
  run_round();
  const auto& counts = db->handles().counts;
  const auto before = counts.rows_read + counts.cache_hits;
  CHECK(find("tea") == seqs{2});
  CHECK(counts.rows_read + counts.cache_hits - before < 10);
  const auto work_of = [&](const std::string& text) {
    CHECK(find(text, user_id{"eve"}).empty());
    return last.work.rows;
  };
  CHECK(work_of("coffee") == work_of("absent"));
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
  fill_shard(4);
  say("coffee", limits::index_segment_messages - 20);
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
  // The backlog is too large to index during the search.
  CHECK_FALSE(last.is_complete);
  run_round();
  CHECK(find(wanted) == seqs{1});
  CHECK(last.is_complete);
  CHECK(pages == 2);
}

TEST_CASE_FIXTURE(
  rig, "without free space, the index only shrinks, and reports that") {
  say("tea");
  run_round();
  has_room = false;
  say("tea");
  run_round();
  CHECK(find("tea") == seqs{1});
  CHECK_FALSE(last.is_complete);
  CHECK(purge());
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
  has_room = false; // keeps the search from updating the index itself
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

TEST_CASE_FIXTURE(rig, "the index is deleted with its replica") {
  say("tea");
  run_round();
  REQUIRE(db->log().drop(shard_of(club)));
  run_round();
  CHECK(std::filesystem::is_empty(dir.path()));
}

TEST_CASE_FIXTURE(rig, "a purge rebuilds only the segment that had the words") {
  constexpr auto size = limits::index_segment_messages;
  say("a zyxwvutsrq");
  say("tea");
  say("a", 2 * size + 500);
  run_round();
  edit(1, "tea");
  CHECK(find("tea") == seqs{2, 1});
  REQUIRE(has_bytes("yxwvutsrq"));
  restart();
  CHECK(count_purge() < size * 11 / 10);
  CHECK_FALSE(has_bytes("yxwvutsrq"));

  // A new message does not join a large segment.
  say("a zyxwvutsrq");
  run_round();
  REQUIRE(has_bytes("yxwvutsrq"));
  edit(db->state().conversation(club)->head.value(), "coffee");
  restart();
  CHECK(count_purge() < 100);
  CHECK_FALSE(has_bytes("yxwvutsrq"));
  has_room = false; // keeps the search from updating the index itself
  CHECK(find("tea") == seqs{2, 1});
  CHECK(last.is_complete);
  CHECK(index->failures() == 0);
}

TEST_CASE_FIXTURE(rig, "a purge finds text that was removed before a restart") {
  say("a zyxwvutsrq");
  run_round();
  REQUIRE(has_bytes("yxwvutsrq"));
  SUBCASE("by deleting the message") {
    apply(club, delete_message{club, ann, message_seq{1}, next_id()});
  }
  SUBCASE("by retention") {
    apply(club, expire_entries{club, message_seq{2}, 1});
  }
  SUBCASE("by deleting the conversation") {
    apply(club, delete_conversation{club, ann, true});
  }
  SUBCASE("by replacing the conversation") {
    apply(club, delete_conversation{club, ann, true});
    create(club);
    say("tea");
  }
  restart();
  count_purge();
  CHECK_FALSE(has_bytes("yxwvutsrq"));
  CHECK(index->failures() == 0);
}

TEST_CASE_FIXTURE(rig, "retention reindexes a small multiple of what expired") {
  constexpr std::uint64_t count = 2000;
  say("tea", count);
  run_round();
  std::uint64_t rows = 0;
  for (std::uint64_t seq = 40; seq <= count; seq += 40) {
    apply(club, expire_entries{club, message_seq{seq}, 1});
    rows += count_purge();
  }
  CHECK(rows < 7 * count);
  CHECK(find("tea") == seqs{count});
}

TEST_CASE_FIXTURE(rig, "single messages are merged into a few segments") {
  page_size = 300;
  for (std::size_t i = 0; i < page_size; ++i) {
    say("tea");
    std::size_t budget = 100;
    REQUIRE(index->list_segments(shard_of(club), convs, budget).segments.size()
            <= 5);
  }
  CHECK(find("tea").size() == page_size);
}

TEST_CASE_FIXTURE(rig, "indexing is deferred only while the backlog is small") {
  run_round();
  say("tea");
  index->begin_round(true);
  CHECK_FALSE(index->step());
  CHECK(find("tea") == seqs{1});
  say(std::string(limits::index_deferred_bytes_max, 'a'));
  index->begin_round(true);
  CHECK(index->step());
}

TEST_CASE_FIXTURE(rig, "random changes stay searchable, and leave no words") {
  std::mt19937 random{63};
  std::map<std::uint64_t, std::string> live;
  std::vector<std::string> gone;
  const auto replace_word = [&](std::uint64_t seq) {
    std::string word(20, 'a');
    for (auto& letter : word)
      letter = static_cast<char>('a' + random() % 26);
    if (const auto old = std::exchange(live[seq], word); !old.empty())
      gone.push_back(old.substr(6));
    return word;
  };
  page_size = 100;
  for (int i = 1; i <= 1000; ++i) {
    say("tea "
        + replace_word(db->state().conversation(club)->head.value() + 1));
    const auto seq
      = std::next(live.begin(), static_cast<int>(random() % live.size()))
          ->first;
    const auto action = random() % 32;
    if (action < 3)
      edit(seq, "tea " + replace_word(seq));
    if (action > 1 && action < 8)
      REQUIRE(find(live[seq].substr(0, 10)) == seqs{seq});
    if (action == 8) {
      apply(club, delete_message{club, ann, message_seq{seq}, next_id()});
      replace_word(seq);
      live.erase(seq);
    }
    if (action == 9)
      restart();
    if (i % 200 != 0)
      continue;
    REQUIRE(purge());
    for (const auto& word : std::exchange(gone, {}))
      REQUIRE_FALSE(has_bytes(word));
    REQUIRE(find("tea").size() == live.size());
  }
  CHECK(index->failures() == 0);
}

TEST_CASE_FIXTURE(rig, "words are stored only in SQLite's overflow pages") {
  say("a zyxwvutsrq");
  count_purge();
  std::ifstream file{dir.path()
                     / (std::to_string(shard_of(club).value()) + ".sqlite")};
  std::string page_types;
  for (std::string page(1024, ' '); file.read(page.data(), std::ssize(page));)
    if (page.find("yxwvutsrq") != page.npos)
      page_types += page[0];
  CHECK(page_types == std::string(1, '\0')); // B-tree pages have other types
}

TEST_CASE_FIXTURE(rig, "a search is charged for each word that it compares") {
  std::string text;
  for (int i = 0; i < 1000; ++i)
    text += "a ";
  say(text);
  run_round();
  REQUIRE(find("a") == seqs{1});
  const auto rate_cost_of_one = last.work.units();
  REQUIRE(find(text.substr(0, limits::search_text_bytes_max)) == seqs{1});
  CHECK(last.work.units() > 10 * rate_cost_of_one);
}

TEST_CASE_FIXTURE(rig,
                  "an index of an older format is replaced without a failure") {
  say("NullPointerException");
  search::sqlite_connection{
    dir.path() / (std::to_string(shard_of(club).value()) + ".sqlite")}
    .run_script("PRAGMA user_version = 1; CREATE TABLE words (terms)");
  CHECK(find("exception") == seqs{1});
  CHECK(last.is_complete);
  CHECK(index->failures() == 0);
}

std::string han_text() {
  return encode_utf8(std::u32string(5400, U'北'));
}

TEST_CASE_FIXTURE(rig, "a transaction ends after a few long messages") {
  run_round();
  page_size = 3 * limits::index_segment_messages / 400;
  say(han_text(), page_size);
  index->begin_round();
  int steps = 0;
  while (index->step())
    ++steps;
  CHECK(steps >= 3);
  CHECK(find("北").size() == page_size);
}

TEST_CASE_FIXTURE(rig, "messages that outgrow their segment stay searchable") {
  say("tea", 100);
  run_round();
  say("tea");
  run_round();
  for (std::uint64_t seq = 1; seq <= 15; ++seq)
    edit(seq, han_text());
  CHECK(purge());
  restart();
  has_room = false;
  CHECK(find("tea") == seqs{101});
  CHECK_FALSE(last.is_complete);
  has_room = true;
  CHECK(find("tea").size() == 86);
  CHECK(last.is_complete);
}

TEST_CASE_FIXTURE(rig, "short edits do not index a later long one again") {
  say("tea");
  run_round();
  for (int i = 0; i <= 300; ++i)
    apply(club, edit_message{club, ann, message_seq{1},
                             body_of(i < 300 ? std::to_string(i) : han_text()),
                             next_id()});
  index->begin_round();
  CHECK(index->step());
  CHECK_FALSE(index->step());
  CHECK(find("北") == seqs{1});
}

// -- comparison with a naive search implementation ----------------------------

/// A text is a list of tokens, and each row lists the spellings of one token.
/// No token is a substring of another, so the oracle needs no Unicode handling
/// and no index.
const std::vector<std::vector<std::string>> spellings{
  {" ", "  ", "\u00A0", "\u3000"},
  // Words
  {"red", "RED", "Ｒｅｄ"},
  {"cafe", "Café", "cafe\u0301"},
  {"strasse", "Straße"},
  {"ёж", "ЕЖ"},
  {"10", "١٠", "１０"},
  {"0"},
  {"2"},
  {"كريم", "کریم", "كَريـم"},
  {"ספר", "סֵפֶר"},
  {"donaudampfschifffahrtsgesellschaft"},
  // Tokens that need no surrounding whitespace
  {"."},
  {":", "："},
  {"+"},
  {"-", "–"},
  {"'", "’"},
  {"/"},
  {"("},
  {"^"},
  {"北"},
  {"京"},
  {"가", "\u1100\u1161"},
  {"간"},
  {"カ", "ｶ"},
  {"ガ", "ｶﾞ", "カ\u3099"},
  {"ก"},
  {"🎉"},
  {"❤", "❤\uFE0F"}};

using tokens = std::vector<std::size_t>;

struct random_texts {
  static bool is_word(std::size_t token) { return token >= 1 && token <= 10; }

  /// Whether a phrase must be quoted to match exactly. Without quotes,
  /// whitespace splits the phrase, a final "." or ":" is dropped, and the
  /// message may have whitespace between letters of a script that uses no
  /// spaces.
  static bool needs_quotes(const tokens& phrase) {
    const auto are_unspaced = [](std::size_t left, std::size_t right) {
      return left >= 19 && right >= 19;
    };
    return std::ranges::count(phrase, 0U) > 0 || phrase.back() == 11
           || phrase.back() == 12
           || std::ranges::adjacent_find(phrase, are_unspaced) != phrase.end();
  }

  tokens make(std::size_t size) {
    tokens text;
    while (text.size() < size) {
      const std::size_t next
        = random() % 4 == 0 ? 0 : random() % spellings.size();
      const auto before = text.empty() ? 0 : text.back();
      if (next + before > 0 && !(is_word(next) && is_word(before)))
        text.push_back(next);
    }
    return text;
  }

  /// Returns some tokens of `text`, or random tokens, without leading or
  /// trailing whitespace.
  tokens make_phrase(const tokens& text) {
    const auto first = text.begin() + static_cast<int>(random() % 8);
    auto phrase = random() % 3 == 0
                    ? make(2)
                    : tokens(first, first + 2 + static_cast<int>(random() % 3));
    if (phrase.back() == 0)
      phrase.pop_back();
    if (phrase.front() == 0)
      phrase.erase(phrase.begin());
    return phrase;
  }

  std::string write(const tokens& text, bool attaches) {
    static const std::map<std::string, std::string> attached{{"Café", "my"},
                                                             {"RED", "is"},
                                                             {"10", "v"},
                                                             {"كريم", "وال"},
                                                             {"ספר", "וב"}};
    std::string result;
    for (const auto token : text) {
      const auto& form = spellings[token][random() % spellings[token].size()];
      if (attaches && result.empty() && attached.contains(form))
        result = attached.at(form);
      result += form;
    }
    return result;
  }

  std::mt19937 random{43};
};

TEST_CASE_FIXTURE(rig, "a search finds exactly what a naive one finds") {
  random_texts source;
  std::vector<tokens> texts;
  while (texts.size() < 200)
    say(source.write(texts.emplace_back(source.make(12)), true));
  page_size = texts.size();
  for (std::size_t round = 0; round < 1000; ++round) {
    std::vector<tokens> phrases(1 + source.random() % 2);
    std::string typed;
    for (auto& phrase : phrases) {
      phrase = source.make_phrase(texts[round % texts.size()]);
      const auto* quote
        = random_texts::needs_quotes(phrase) || round % 3 == 0 ? "\"" : "";
      typed += quote + source.write(phrase, false) + quote + ' ';
    }
    seqs expected;
    for (auto seq = texts.size(); seq > 0; --seq)
      if (std::ranges::none_of(phrases, [&](const tokens& phrase) {
            return std::ranges::search(texts[seq - 1], phrase).empty();
          }))
        expected.push_back(seq);
    CAPTURE(typed);
    REQUIRE(find(typed) == expected);
  }
}

TEST_CASE_FIXTURE(rig, "a small conversation's cache follows its changes") {
  random_texts source;
  std::vector<std::string> words;
  const auto make_word = [&source] {
    std::string word(1 + source.random() % 12, 'a');
    for (auto& letter : word)
      letter = static_cast<char>('a' + source.random() % 3);
    return word;
  };
  for (std::size_t round = 0; round < 300; ++round) {
    if (round % 10 == 0)
      say(words.emplace_back(make_word()));
    if (round % 37 == 0)
      edit(1, words[0] = make_word());
    if (round % 41 == 0)
      REQUIRE(purge());
    const auto& word = words[source.random() % words.size()];
    const auto typed = word.substr(0, 1 + source.random() % word.size());
    const auto cached = find(typed);
    CAPTURE(typed);
    REQUIRE_FALSE(find(word).empty());
    restart();
    REQUIRE(find(typed) == cached);
    (void)find("absent"); // fills the cache before the next change
  }
}

TEST_CASE_FIXTURE(rig,
                  "the cache changes neither a search's cost nor its pages") {
  fill_shard(60);
  std::minstd_rand random{std::random_device{}()};
  for (const auto& conv : convs) // equal times are common
    say(random() % 3 == 0 ? "tea" : "coffee", 1 + random() % 2, conv,
        static_cast<unix_ms>(1 + random() % 20));
  run_round();
  const auto read_page = [this](const std::string& after) {
    std::size_t count = 0;
    const auto page = search::find_messages(
      db->state(), *index, {{"tea", {}}, ann, convs, after},
      [&count](const frame::matched_message&, const std::string&) {
        return ++count <= 3;
      });
    return std::pair{page.stopped_at, page.work.rows};
  };
  std::string after;
  do {
    restart();
    const auto cold = read_page(after);
    (void)find("absent");
    REQUIRE(read_page(after) == cold);
    after = cold.first;
  } while (!after.empty());
}

TEST_CASE_FIXTURE(rig, "indexing or a search caches a small conversation") {
  say("tea and coffee");
  run_round();
  restart();
  const search::seq_range all{message_seq{}, message_seq{1}};
  const search::pattern absent{"biscuit", {}};
  CHECK(index->find(club, all, absent.terms()).bytes > 0);
  SUBCASE("indexing") {
    run_round();
  }
  SUBCASE("a search") {
    CHECK(find("tea") == seqs{1});
  }
  const auto found = index->find(club, all, absent.terms());
  CHECK(found.is_complete);
  CHECK(found.bytes == 0);
}

} // namespace finder_test
