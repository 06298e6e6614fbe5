// caucus_fill: writes conversations and messages directly into a stopped node's
// data directory, much faster than a client could. With --pages, it measures
// history reads instead. For benchmarks only.
#include "actors/reading/history.hpp"
#include "apps/caucus/load/histogram.hpp"
#include "auth/password.hpp"
#include "model/limits.hpp"
#include "model/log/command.hpp"
#include "model/snowflake.hpp"
#include "net/protocol/frame_codec.hpp"
#include "storage/rocks/database.hpp"
#include "storage/rocks/stop_on_error.hpp"

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include <charconv>
#include <chrono>
#include <cmath>
#include <deque>
#include <fstream>
#include <iostream>
#include <memory>
#include <random>
#include <stdexcept>
#include <string>
#include <vector>

namespace caucus::bench {

namespace {

using std::chrono::steady_clock;

struct flags {
  std::string data;
  std::uint64_t conversations = 100'000;
  std::uint64_t messages = 1'000'000; // in all conversations together
  std::uint64_t long_one = 100'000;   // messages in the long conversation
  std::uint64_t users = 1000;
  std::uint64_t busy_user = 0; // extra conversations for the last user
  bool random_words = false;
  std::uint64_t pages = 0; // history pages to read from the long conversation
  std::string json_file;
};

/// The users' password. `caucus load --user-prefix fill` logs in with it.
constexpr std::string_view password = "only for a load test";
constexpr std::uint64_t long_conversation = 0;
constexpr std::size_t fill_cache_bytes = std::size_t{1} << 30;

user_id user_at(std::uint64_t number) {
  return user_id{"fill-" + std::to_string(number)};
}

conv_id conversation_at(std::uint64_t number) {
  return conv_id{"g:" + std::to_string(number + 1)};
}

constexpr std::size_t entries_per_apply = 16;
/// Entries to leave in the Raft log, as a real node would.
constexpr std::size_t tail_entries = 64;

/// Applies commands as the shard's next Raft log entries. As on a long-running
/// node, the log keeps only a snapshot and the newest entries. Call `finish` at
/// the end, or no node will start on this data directory.
class shard_log_writer {
public:
  /// A node must have started the shard and then stopped cleanly. Otherwise
  /// throws std::runtime_error with a one-line message.
  shard_log_writer(storage::database& db, shard_id shard);

  void add(const command& command);
  /// Applies all commands that are still waiting.
  void flush();
  /// Writes the log. The caller must sync it afterwards.
  void finish();

private:
  void end_entry();

  storage::database& db_;
  shard_id shard_;
  log_index last_;
  log_index stored_; // the last entry that the node has written
  log_term term_;
  storage::apply_request ready_;
  std::vector<std::string> batch_;
  std::deque<log_entry> tail_; // the newest entries
  std::string configuration_;
  log_index configuration_index_;
};

shard_log_writer::shard_log_writer(storage::database& db, shard_id shard)
  : db_(db), shard_(shard), ready_{.shard = shard} {
  shard_log log;
  stop_on_error(db.log().load(shard, log));
  last_ = log.entries.empty()
            ? (log.snapshot ? log.snapshot->index : log_index{})
            : log.entries.back().index;
  if (log.replica == replica_id{} || log.applied != last_)
    throw std::runtime_error{
      "shard " + std::to_string(shard.value())
      + " is not initialised or was not shut down cleanly; start and stop a "
        "node on this directory first"};
  stored_ = last_;
  term_ = log.state.term;
  if (log.snapshot) {
    configuration_ = log.snapshot->configuration;
    configuration_index_ = log.snapshot->configuration_index;
  }
  for (const auto& entry : log.entries)
    if (entry.kind == entry_kind::change) {
      configuration_ = *entry.payload;
      configuration_index_ = entry.index;
    }
}

void shard_log_writer::add(const command& command) {
  batch_.push_back(encode_command(command));
  if (batch_.size() == limits::batch_commands_max)
    end_entry();
  if (ready_.entries.size() == entries_per_apply)
    flush();
}

void shard_log_writer::end_entry() {
  last_ = log_index{last_.value() + 1};
  ready_.entries.push_back(
    {last_, term_, entry_kind::command,
     std::make_shared<const std::string>(encode_batch(batch_))});
  batch_.clear();
}

void shard_log_writer::flush() {
  if (!batch_.empty())
    end_entry();
  if (ready_.entries.empty())
    return;
  std::vector<std::vector<storage::applied_entry>> out;
  stop_on_error(db_.writer().apply({&ready_, 1}, out));
  for (const auto& entry : out.at(0))
    for (const auto& result : entry.results)
      if (result.error != errc::none)
        throw std::runtime_error{"a command was rejected: "
                                 + std::string{to_string(result.error)}};
  for (auto& entry : ready_.entries)
    tail_.push_back(std::move(entry));
  ready_.entries.clear();
  while (tail_.size() > tail_entries)
    tail_.pop_front();
}

void shard_log_writer::finish() {
  flush();
  if (tail_.empty())
    return;
  const log_index before{tail_.front().index.value() - 1};
  log_write all{.shard = shard_, .entries = {tail_.begin(), tail_.end()}};
  // Write a Raft snapshot only if log entries were dropped. A snapshot at index
  // 1 would be invalid, because C-Raft cannot send it to a new replica.
  if (before > stored_) {
    all.snapshot
      = snapshot_meta{before, term_, configuration_, configuration_index_};
    all.compact_to = before;
  }
  stop_on_error(db_.log().write({&all, 1}));
}

class filler {
public:
  filler(storage::database& db, const flags& asked) : asked_(asked), db_(db) {
    const auto now = std::chrono::duration_cast<std::chrono::milliseconds>(
      std::chrono::system_clock::now().time_since_epoch());
    began_ms_
      = now.count() - std::chrono::milliseconds{std::chrono::hours{48}}.count();
    for (std::uint16_t i = 0; i < limits::shard_count; ++i)
      shards_.push_back(std::make_unique<shard_log_writer>(db, shard_id{i}));
  }

  void run() {
    const auto hash = auth::hash_password(password);
    for (std::uint64_t i = 0; i < asked_.users; ++i) {
      const auto user = user_at(i);
      shard(shard_of(user)).add(create_user{user, "", hash, began_ms_});
    }
    // Write shard by shard, so that each shard's database rows are close
    // together on disk.
    std::vector<std::vector<std::uint64_t>> of_shard(limits::shard_count);
    for (std::uint64_t i = 0; i < asked_.conversations; ++i)
      of_shard[shard_of(conversation_at(i)).value()].push_back(i);
    for (std::uint16_t i = 0; i < limits::shard_count; ++i) {
      for (const auto number : of_shard[i])
        fill(number);
      deliver_outbox(shard_id{i});
      std::cerr << "  shard " << i + 1 << " of " << limits::shard_count
                << " filled\n";
    }
    for (auto& each : shards_)
      each->finish();
    stop_on_error(db_.log().sync());
  }

private:
  shard_log_writer& shard(shard_id which) { return *shards_[which.value()]; }

  void fill(std::uint64_t number) {
    const auto conv = conversation_at(number);
    auto& to = shard(shard_of(conv));
    std::vector<user_id> members{user_at(number % asked_.users),
                                 user_at((number + 1) % asked_.users)};
    if (number != long_conversation && number <= asked_.busy_user)
      members.push_back(user_at(asked_.users - 1));
    members = sorted_unique(std::move(members));
    to.add(create_conversation{conv, conv_kind::group, members[0], "filled",
                               members, began_ms_});
    const auto usual
      = (asked_.messages - asked_.long_one) / asked_.conversations;
    const auto count = number == long_conversation ? asked_.long_one : usual;
    for (std::uint64_t i = 1; i <= count; ++i)
      to.add(append_message{
        conv,
        members[i % 2],
        std::to_string(i),
        R"({"text":")" + make_text(i) + R"("})",
        {},
        snowflake::make(began_ms_ + static_cast<unix_ms>(i), node_id{1}, 0)});
  }

  /// Returns a message's text. The random words match the vocabulary that
  /// bench/search.mjs searches for.
  std::string make_text(std::uint64_t number) {
    if (!asked_.random_words)
      return "a message of usual length, as people write them, "
             + std::to_string(number);
    std::string text;
    for (int i = 0; i < 10; ++i) {
      const auto rank = static_cast<std::uint64_t>(
        std::exp(std::uniform_real_distribution{0.0, 10.0}(random_)));
      char word[5];
      const auto spelled
        = std::to_chars(word, std::end(word), rank * 2654435761 % 60466176, 36);
      text.append(word, spelled.ptr).push_back(' ');
    }
    return text + "hello";
  }

  /// Adds each conversation to its members' conversation lists. A running node
  /// does this in the background, from the shard's outbox of cross-shard
  /// updates.
  void deliver_outbox(shard_id from) {
    constexpr std::size_t rows_at_a_time = 10'000;
    auto& source = shard(from);
    source.flush();
    std::uint64_t after = 0;
    while (true) {
      const auto rows = db_.state().outbox(from, after, rows_at_a_time);
      if (rows.empty())
        return source.flush();
      finish_outbox done;
      for (const auto& row : rows) {
        const auto* membership = row.as<membership_row>();
        if (membership == nullptr)
          continue; // the node processes the other outbox rows at startup
        shard(shard_of(row.user)).add(put_membership{row.user, *membership});
        done.rows.push_back(row.row);
      }
      after = rows.back().row;
      source.add(done);
    }
  }

  const flags& asked_;
  storage::database& db_;
  std::vector<std::unique_ptr<shard_log_writer>> shards_;
  unix_ms began_ms_ = 0;
  std::mt19937_64 random_{1};
};

/// Times the work of `msg.history`, without actors and sockets.
cli::histogram read_pages(storage::database& db, const flags& asked) {
  constexpr std::uint32_t page = 50;
  std::mt19937_64 random{1};
  cli::histogram took;
  std::size_t bytes = 0;
  for (std::uint64_t i = 0; i < asked.pages; ++i) {
    frame::msg_history request;
    request.conv = conversation_at(long_conversation);
    request.before = message_seq{page + 1 + random() % (asked.long_one - page)};
    request.limit = page;
    const auto began = steady_clock::now();
    const auto row = db.state().conversation(request.conv).value();
    page_budget budget;
    const auto text = net::encode_reply(
      i, frame::reply{history_reader{db.state(), row, budget}.read(request)});
    took.record_span(steady_clock::now() - began);
    bytes += text.size();
  }
  if (bytes < asked.pages * page)
    throw std::runtime_error{"the pages are empty"};
  return took;
}

nlohmann::json run(const flags& asked) {
  storage::database_options options;
  options.dir = asked.data;
  // Each write looks up its idempotency key, so filling needs a cache that
  // holds all of RocksDB's Bloom filters. History reads use the default cache,
  // as a node does.
  if (asked.pages == 0)
    options.block_cache_bytes = fill_cache_bytes;
  const auto db = storage::database::open(options).value();
  nlohmann::json result{{"conversations", asked.conversations},
                        {"messages", asked.messages},
                        {"long_one", asked.long_one},
                        {"users", asked.users}};
  if (asked.pages == 0) {
    const auto began = steady_clock::now();
    filler{*db, asked}.run();
    result["fill_s"]
      = std::chrono::duration<double>{steady_clock::now() - began}.count();
    return result;
  }
  result["page"] = read_pages(*db, asked).latencies();
  return result;
}

} // namespace

} // namespace caucus::bench

int main(int argc, char** argv) {
  using namespace caucus::bench;
  CLI::App app{"Fill a stopped node's data directory with benchmark data"};
  flags asked;
  app.add_option("--data", asked.data, "Data directory")->required();
  app.add_option("--conversations", asked.conversations)
    ->check(CLI::Range(1, 10'000'000));
  app.add_option("--messages", asked.messages, "Total number of messages");
  app
    .add_option("--long-one", asked.long_one,
                "How many of the messages go into one long conversation")
    ->check(CLI::Range(100, 100'000'000));
  app.add_option("--users", asked.users)->check(CLI::Range(2, 1'000'000));
  app.add_option("--busy-user", asked.busy_user,
                 "Add the last user to this many extra conversations");
  app.add_flag("--random-words", asked.random_words,
               "Give each message ten words out of 22,000, by Zipf's law");
  app.add_option("--pages", asked.pages,
                 "Read this many 50-message pages from the long conversation, "
                 "instead of filling");
  app.add_option("--json", asked.json_file,
                 "Also write the results to this file");
  CLI11_PARSE(app, argc, argv);
  try {
    if (asked.messages < asked.long_one || !caucus::auth::initialise())
      throw std::runtime_error{"--messages is less than --long-one"};
    const auto result = run(asked).dump(2);
    std::cout << result << '\n';
    if (!asked.json_file.empty())
      std::ofstream{asked.json_file} << result << '\n';
    return 0;
  } catch (const std::exception& e) {
    std::cerr << "caucus_fill: " << e.what() << '\n';
    return 1;
  }
}
