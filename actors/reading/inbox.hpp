// A user's conversation list in memory, with each conversation's sort keys
// (docs/internals/decisions/0100-sync-cursor.md#long-conversation-lists).
#pragma once

#include "actors/messages/disk_messages.hpp"
#include "model/limits.hpp"

#include <array>
#include <bitset>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace caucus {

using memberships = std::vector<membership_row>;
using shard_set = std::bitset<limits::shard_count>;

/// The lists that are sorted across conversations. `read_sync` has their keys.
enum class inbox_order : std::uint8_t { recent, important, mentions, threads };

/// A materialised view. Each key records the Raft log index at which it was
/// read, so concurrent requests may pass in their responses in any order.
class inbox {
public:
  /// A pointer is valid until the next `update_list`.
  using keyed_row = std::pair<std::int64_t, const membership_row*>;

  /// `rows` must be sorted, and reflect the user's shard up to `list_position`.
  explicit inbox(memberships rows, log_index list_position = {});

  [[nodiscard]] std::size_t size() const noexcept { return entries_.size(); }
  [[nodiscard]] log_index list_position() const noexcept {
    return list_position_;
  }
  /// Returns the sorted ids of the first `limit` conversations.
  [[nodiscard]] std::vector<conv_id> first_ids(std::size_t limit) const;

  /// Applies the sorted rows that have changed since `list_position`, as read
  /// at `position` or later.
  void update_list(const memberships& changed, log_index position);

  /// Returns how far the changes of each shard with a conversation are known.
  [[nodiscard]] std::vector<log_position> positions() const;
  /// Marks the keys of the conversations that have changed since `positions` as
  /// stale.
  void invalidate(const change_summaries& changes);

  /// Returns the next conversations after `after` whose key must be read.
  [[nodiscard]] memberships find_stale(inbox_order order, shard_set skipped,
                                       const conv_id& after,
                                       std::size_t limit) const;
  /// Stores the keys that were read for `asked`.
  void store_keys(inbox_order order, const memberships& asked,
                  const sync_rows& response);
  /// Returns the conversations that are in the list, sorted by id.
  [[nodiscard]] std::vector<keyed_row> keys(inbox_order order,
                                            shard_set skipped) const;

  /// Returns the conversations after `after` that are in `changes`, or in a
  /// shard that `changes` lacks, or that `named` lists.
  [[nodiscard]] memberships find_changed(const change_summaries& changes,
                                         const frame::since_list& named,
                                         const conv_id& after) const;

private:
  struct sort_key {
    std::optional<std::int64_t> value; // empty if not in the list
    log_index read_at{};               // 0 if stale
  };

  struct entry {
    explicit entry(membership_row membership);

    void make_stale();

    membership_row row;
    shard_id shard;
    std::uint32_t hash; // for `change_summary`
    /// A key that was read before this index is stale.
    log_index changed_by{};
    std::array<sort_key, 4> keys{}; // by `inbox_order`
  };

  [[nodiscard]] entry* find(const conv_id& conv);
  [[nodiscard]] std::span<const entry> entries_after(const conv_id& conv) const;

  std::vector<entry> entries_; // sorted by id
  log_index list_position_;
  std::array<log_index, limits::shard_count> positions_{};
};

} // namespace caucus
