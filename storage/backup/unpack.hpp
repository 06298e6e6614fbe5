// Turns a backup into tables and files again.
#pragma once

#include "storage/backup/repository.hpp"

#include <functional>

namespace caucus::storage {
class database;
} // namespace caucus::storage

namespace caucus::backups {

/// Each gets a line about what is left out, and may throw to end the work.
struct damage_handlers {
  std::function<void(const std::string&)> file;
  std::function<void(const std::string&)> shard;
};

/// Gives the empty `db` a replica of each Raft group, with all entries applied,
/// and puts the uploaded files into `uploads`.
void unpack(repository& from, const manifest& backup, storage::database& db,
            const std::string& uploads, const damage_handlers& on_damage);

} // namespace caucus::backups
