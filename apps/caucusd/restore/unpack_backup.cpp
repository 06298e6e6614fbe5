// Unpacks a backup's database tables and uploaded files, and adds node
// metadata.
#include "apps/caucusd/restore/unpack_backup.hpp"

#include "actors/sequencer/sequencer.hpp"
#include "apps/caucusd/data_directory/identity.hpp"
#include "apps/caucusd/restore/offline_sizing.hpp"
#include "auth/token.hpp"
#include "model/snowflake.hpp"
#include "storage/backup/unpack.hpp"
#include "storage/files/directory_store.hpp"
#include "storage/rocks/stop_on_error.hpp"
#include "support/stop_with.hpp"

namespace caucus::node {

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
  if (!backup.token_key.empty())
    stop_on_error(auth::store_secret(token_key_file(to), backup.token_key));
  stop_on_error(save_identity(db.node(), {backup.writer, from.cluster(), {}}));
  return losses;
}

} // namespace caucus::node
