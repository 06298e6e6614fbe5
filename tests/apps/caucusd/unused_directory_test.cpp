// Tests which Raft commands mark a single node's data directory as used. Only
// an unused directory may be moved aside.
#include "apps/caucusd/data_directory/unused_directory.hpp"
#include "model/log/command.hpp"

#include <doctest/doctest.h>

namespace unused_directory_test {

using namespace caucus;

/// Whether a Raft log entry with this payload marks the directory as used. The
/// node has stopped before applying the entry.
bool is_payload_used(const std::string& payload) {
  const auto db
    = storage::database::open({.dir = "/caucus", .in_memory = true}).value();
  const log_entry entry{log_index{1}, log_term{1}, entry_kind::command,
                        std::make_shared<const std::string>(payload)};
  REQUIRE(db->log().create(control_shard, replica_id{1}, &entry));
  return node::is_shard_used(*db, control_shard);
}

bool is_used(const std::vector<command>& commands) {
  std::vector<std::string> encoded;
  for (const auto& one : commands)
    encoded.push_back(encode_command(one));
  return is_payload_used(encode_batch(encoded));
}

set_setting store_at(std::string url) {
  store_layout stores(1);
  stores[0].access.url = std::move(url);
  return {std::string{setting_files}, encode_layout(stores)};
}

TEST_CASE(
  "the commands of a node's first run leave its data directory unused") {
  CHECK_FALSE(
    is_used({raise_version{}, admit_node{}, start_directory{},
             set_setting{std::string{setting_cluster_id}, "1"}, store_at("")}));
}

TEST_CASE(
  "one command of a user or an operator marks a data directory as used") {
  CHECK(is_used({start_directory{}, put_user{.user = user_id{"ann"}}}));
  CHECK(is_used({set_setting{std::string{setting_key_prefix} + "shop", "x"}}));
  CHECK(is_used({store_at("s3://files")}));
  CHECK(is_payload_used("unreadable"));
}

} // namespace unused_directory_test
