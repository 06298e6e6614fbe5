// Reads the list of users who are banned from a group.
#include "actors/reading/lists/loaders.hpp"

namespace caucus {

list_ranges ranges_of(const bans_query& query) {
  return {{storage::data_table::mute, query.conv.value() + '\0'}};
}

/// The table has a row for every former member, so skip those who are not
/// banned.
std::optional<frame::ban_info> load_row(list_source source,
                                        const bans_query& query,
                                        const std::string& position) {
  const user_id user{position};
  const auto row
    = source.store.mute(query.conv, user).value_or(storage::mute_row{});
  const bool is_muted = query.now_ms < row.until_ms;
  if (!row.was_removed && !is_muted)
    return std::nullopt;
  return frame::ban_info{user, row.was_removed, is_muted ? row.until_ms : 0};
}

} // namespace caucus
