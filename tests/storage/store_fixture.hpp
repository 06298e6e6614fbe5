// Helpers for storage tests: Raft log entries, command batches and an in-memory
// database.
#pragma once

#include "model/log/command.hpp"
#include "storage/rocks/database.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace caucus::test {

inline log_entry entry_of(std::uint64_t index, std::uint64_t term,
                          const std::vector<command>& commands) {
  std::vector<std::string> encoded;
  for (const auto& one : commands)
    encoded.push_back(encode_command(one));
  return {log_index{index}, log_term{term}, entry_kind::command,
          std::make_shared<const std::string>(encode_batch(encoded))};
}

inline log_entry entry_with(std::uint64_t index, std::uint64_t term,
                            entry_kind kind, std::string payload) {
  return {log_index{index}, log_term{term}, kind,
          std::make_shared<const std::string>(std::move(payload))};
}

inline std::unique_ptr<storage::database> open_in_memory() {
  return storage::database::open({.dir = "/caucus", .in_memory = true}).value();
}

/// Applies commands in any shard. Each call makes one Raft log entry.
class applier {
public:
  explicit applier(storage::database& db) : db_(db) {}

  std::vector<apply_result> operator()(shard_id shard,
                                       const std::vector<command>& commands) {
    auto index = db_.state().applied(shard).value() + 1;
    std::vector<storage::apply_request> requests{
      {shard, {entry_of(index, 1, commands)}}};
    std::vector<std::vector<storage::applied_entry>> out;
    auto status = db_.writer().apply(requests, out);
    REQUIRE_MESSAGE(status, status.error_or({}).message);
    return out.at(0).at(0).results;
  }

  apply_result operator()(const conv_id& conv, const command& command) {
    return (*this)(shard_of(conv), {command}).at(0);
  }

  apply_result operator()(const user_id& user, const command& command) {
    return (*this)(shard_of(user), {command}).at(0);
  }

private:
  storage::database& db_;
};

} // namespace caucus::test
