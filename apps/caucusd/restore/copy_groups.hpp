// Copies Raft groups from the restore sources that a plan has selected.
#pragma once

#include "apps/caucusd/restore/restore_plan.hpp"
#include "storage/rocks/database.hpp"

#include <functional>

namespace caucus::node {

/// Copies the groups `first` to `last` into `to`, with their whole Raft logs
/// applied. Fills the gaps of a damaged copy from the other sources, and adds
/// what stays lost to `losses`. Reopen `to` before applying more commands.
/// Throws std::runtime_error.
void copy_groups(const restore_plan& plan, shard_id first, shard_id last,
                 storage::database& to, storage::repair_report& losses,
                 const std::function<void()>& on_copied);

} // namespace caucus::node
