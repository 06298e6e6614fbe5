// Reads file metadata, and determines who may download each file.
#include "actors/reading/lists/loaders.hpp"

namespace caucus {

namespace {

bool is_message_gone(storage::state_store& store, const file_row& file) {
  const auto conv = store.conversation(file.conv);
  if (!conv || conv->avatar == file.id)
    return false;
  const auto entry = store.message(*conv, file.seq);
  return !entry || entry->as<tombstone_entry>() != nullptr;
}

std::optional<user_role> find_role_to_download(list_source source,
                                               const file_row& file,
                                               const user_id& viewer) {
  if (file.state == file_state::begun)
    return std::nullopt;
  if (file.state == file_state::stored)
    return file.owner == viewer ? user_role::member : user_role::service;
  if (file.conv.value().empty()) // profile images are visible to all users
    return user_role::member;
  source.work.rows += 4;
  // The conversation may have been deleted: a background job cleans up its
  // files only later.
  const auto conv = source.store.conversation(file.conv);
  if (!conv || file.seq <= conv->start)
    return std::nullopt;
  const auto reports = ranges_of(reports_query{file.conv, file.seq}).front();
  const bool is_reported
    = !source.store.positions(source.shard, reports, {}, 1).empty();
  // Files of a deleted message that are kept for an abuse report are
  // admin-only.
  if (is_reported)
    if (const auto entry = source.store.message(*conv, file.seq);
        !entry || entry->as<message_entry>() == nullptr)
      return user_role::admin;
  if (const auto seen = source.store.conversation_for(file.conv, viewer);
      seen && (file.seq >= seen->first_seq || file.id == seen->avatar))
    return user_role::member;
  const bool is_private = is_direct(file.conv) || conv->is_group_dm;
  return is_reported || !is_private ? user_role::admin : user_role::service;
}

} // namespace

std::vector<std::string> find_positions(list_source source,
                                        const files_query& query) {
  std::vector<std::string> positions;
  for (const auto& id : query.ids)
    if (shard_of(id) == source.shard)
      positions.push_back(id.value());
  return positions;
}

std::optional<frame::file_status> load_row(list_source source,
                                           const files_query& query,
                                           const std::string& position) {
  const auto file = source.store.file(file_id{position});
  if (!file || file->is_released())
    return std::nullopt;
  const auto role = find_role_to_download(source, *file, query.viewer);
  frame::file_status status{*file, role};
  // To its owner, a file that only a report keeps must look deleted.
  if (file->owner == query.viewer && role == user_role::admin
      && is_message_gone(source.store, *file))
    status.file.owner = {};
  return status;
}

list_ranges ranges_of(const charged_files_query& query) {
  return {{storage::data_table::file_usage, query.owner.value() + '\0'}};
}

std::optional<frame::file_status>
load_row(list_source, const charged_files_query&, const std::string& position) {
  return frame::file_status{{.id = file_id{position}}};
}

} // namespace caucus
