// Turns a backup into tables and files again.
#pragma once

#include "storage/backup/repository.hpp"

#include <functional>

namespace caucus::storage {
class database;
} // namespace caucus::storage

namespace caucus::backups {

/// Gives the empty `db` a replica of each Raft group, with all entries applied,
/// and puts the uploaded files into `uploads`. `on_lost_file` gets a line for
/// each damaged one, so that a picture need not stop a restore.
void unpack(repository& from, const manifest& backup, storage::database& db,
            const std::string& uploads,
            const std::function<void(const std::string&)>& on_lost_file);

} // namespace caucus::backups
