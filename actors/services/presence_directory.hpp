// The presence of the online users in the shards that this node leads.
#pragma once

#include "model/frames/frame.hpp"
#include "model/limits.hpp"

#include <array>
#include <mutex>
#include <unordered_map>

namespace caucus {

/// Lets any actor read presence without a message. A shard actor adds and
/// removes its users, and each presence actor updates its own row. Rows show
/// an invisible user as offline, but ignore blocks. Thread safe.
class presence_directory {
public:
  using writer_id = std::uint64_t;

  /// Set `is_serving` only while all online users of the shard are listed.
  void set_serving(shard_id id, bool is_serving) {
    auto& shard = shards_.at(id.value());
    const std::lock_guard lock{shard.mutex};
    shard.is_serving = is_serving;
  }

  /// Adds the user if needed. From now on, only `writer` can update the row,
  /// so a presence actor that was replaced cannot overwrite it.
  void assign(const user_id& user, writer_id writer) {
    auto& shard = shards_[shard_of(user).value()];
    const std::lock_guard lock{shard.mutex};
    shard.users[user].writer = writer;
  }

  void update(const frame::presence_row& row, writer_id writer) {
    auto& shard = shards_[shard_of(row.user).value()];
    const std::lock_guard lock{shard.mutex};
    if (const auto i = shard.users.find(row.user);
        i != shard.users.end() && i->second.writer == writer)
      i->second.row = row;
  }

  void erase(const user_id& user) {
    auto& shard = shards_[shard_of(user).value()];
    const std::lock_guard lock{shard.mutex};
    shard.users.erase(user);
  }

  struct lookup {
    bool is_served = false; // whether this node serves the user's shard
    std::optional<frame::presence_row> row{}; // empty: the user is offline
  };

  [[nodiscard]] lookup find(const user_id& user) const {
    const auto& shard = shards_[shard_of(user).value()];
    const std::lock_guard lock{shard.mutex};
    const auto i = shard.users.find(user);
    return {shard.is_serving,
            i == shard.users.end() ? std::nullopt : i->second.row};
  }

private:
  struct entry {
    writer_id writer = 0;
    std::optional<frame::presence_row> row;
  };
  struct shard_users {
    mutable std::mutex mutex;
    bool is_serving = false;
    std::unordered_map<user_id, entry> users;
  };

  std::array<shard_users, limits::raft_group_count> shards_;
};

} // namespace caucus
