// Unpacks a backup's database tables and uploaded files, and adds node
// metadata.
#include "apps/caucusd/restore/unpack_backup.hpp"

#include "actors/sequencer/sequencer.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/restore/offline_sizing.hpp"
#include "apps/caucusd/restore/signing_key.hpp"
#include "auth/key_ring.hpp"
#include "auth/token.hpp"
#include "model/snowflake.hpp"
#include "storage/backup/unpack.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "support/stop_with.hpp"

#include <ranges>
#include <set>

namespace caucus::node {

namespace {

/// Writes the keys of the other backups, if they begin differently. A node may
/// have backed up a damaged key.
void unpack_other_keys(backups::repository& from,
                       const backups::manifest& backup,
                       const std::filesystem::path& to) {
  constexpr auto size = auth::key_ring::key_bytes;
  std::set<std::string> seen{backup.token_key.substr(0, size)};
  const auto names = from.list_manifests();
  for (const auto& name : std::views::reverse(names))
    try {
      const auto key
        = from.load<backups::manifest>(backups::manifests_directory + name)
            .token_key;
      if (key.empty() || !seen.insert(key.substr(0, size)).second)
        continue;
      std::filesystem::create_directories(other_keys_directory(to) / name);
      stop_on_error(auth::store_secret(
        token_key_file(other_keys_directory(to) / name), key));
    } catch (const backups::damage&) {
      continue; // the chosen backup does not depend on this one
    }
}

} // namespace

backups::unpack_losses unpack_backup(backups::repository& from,
                                     const backups::manifest& backup,
                                     const std::filesystem::path& to,
                                     const backups::damage_handlers& on_damage,
                                     std::span<backups::repository> others) {
  const auto opened
    = storage::database::open(fit_to_memory({.dir = to})).value();
  auto& db = *opened;
  auto losses = backups::unpack(from, backup, db, to / files::local_directory,
                                on_damage, others);
  if (backup.high_water_mark_ms != 0)
    stop_on_error(db.node().put(fact_sequencer_high_water_mark,
                                std::to_string(backup.high_water_mark_ms)));
  if (!backup.token_key.empty()) {
    stop_on_error(auth::store_secret(token_key_file(to), backup.token_key));
    unpack_other_keys(from, backup, to);
  }
  stop_on_error(save_identity(db.node(), {backup.writer, from.cluster(), {}}));
  return losses;
}

} // namespace caucus::node
