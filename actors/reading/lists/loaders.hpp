// What each list across shards must provide. These functions block, so only
// readers call them.
//
// - `ranges_of` says where the list's keys are, in every shard. A list that is
//   not always a range of keys has `find_positions`.
// - `load_row` makes the row at a position, or returns nothing to skip it.
//
// A position is a key after its range's `scope`. It may have any bytes, and no
// two shards may have the same one. Pages are sorted by position.
//
// After limits::list_keys_max keys a page ends, and its cursor may then reveal
// a skipped position. So keep secret keys out of the range.
#pragma once

#include "actors/messages/list_messages.hpp"
#include "storage/rocks/state_store.hpp"

namespace caucus {

using list_ranges = std::vector<storage::key_range>;

/// Where a loader reads. One row for each `load_row` is counted already: add
/// further reads to `work`.
struct list_source {
  storage::state_store& store;
  shard_id shard;
  reading& work;
};

// -- people and groups: directory_loaders.cpp ---------------------------------

list_ranges ranges_of(const all_users_query& query);
std::optional<user_row> load_row(list_source source,
                                 const all_users_query& query,
                                 const std::string& position);

list_ranges ranges_of(const matching_users_query& query);
std::optional<user_row> load_row(list_source source,
                                 const matching_users_query& query,
                                 const std::string& position);

list_ranges ranges_of(const people_query& query);
std::vector<std::string> find_positions(list_source source,
                                        const people_query& query);
std::optional<frame::profile> load_row(list_source source,
                                       const people_query& query,
                                       const std::string& position);

std::vector<std::string> find_positions(list_source source,
                                        const profiles_query& query);
std::optional<frame::profile> load_row(list_source source,
                                       const profiles_query& query,
                                       const std::string& position);

list_ranges ranges_of(const groups_query& query);
std::optional<frame::group_brief> load_row(list_source source,
                                           const groups_query& query,
                                           const std::string& position);

// -- invite links: invite_loaders.cpp -----------------------------------------

list_ranges ranges_of(const invites_query& query);
std::optional<frame::invite_info> load_row(list_source source,
                                           const invites_query& query,
                                           const std::string& position);

// -- incoming hooks: hook_loaders.cpp -----------------------------------------

list_ranges ranges_of(const hooks_query& query);
std::optional<frame::hook_info> load_row(list_source source,
                                         const hooks_query& query,
                                         const std::string& position);

// -- bans: ban_loaders.cpp ----------------------------------------------------

list_ranges ranges_of(const bans_query& query);
std::optional<frame::ban_info> load_row(list_source source,
                                        const bans_query& query,
                                        const std::string& position);

// -- files: file_loaders.cpp --------------------------------------------------

std::vector<std::string> find_positions(list_source source,
                                        const files_query& query);
std::optional<frame::file_status> load_row(list_source source,
                                           const files_query& query,
                                           const std::string& position);

list_ranges ranges_of(const charged_files_query& query);
std::optional<frame::file_status> load_row(list_source source,
                                           const charged_files_query& query,
                                           const std::string& position);

// -- mentions: mention_loaders.cpp --------------------------------------------

list_ranges ranges_of(const mentions_query& query);
std::optional<frame::listed_message> load_row(list_source source,
                                              const mentions_query& query,
                                              const std::string& position);

// -- reports: report_loaders.cpp ----------------------------------------------

list_ranges ranges_of(const reports_query& query);
std::optional<frame::report_info> load_row(list_source source,
                                           const reports_query& query,
                                           const std::string& position);

} // namespace caucus
