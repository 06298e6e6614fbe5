// Lets the health checks see a call to a backup destination that hangs.
#pragma once

#include "model/cluster/backup_status.hpp"
#include "support/watchdog.hpp"

namespace caucus::backups {

/// Runs `call`. Only these calls are watched, because a backup's thread also
/// waits for other nodes and for the file store.
auto call_destination(const auto& call) {
  watched_thread watch{backup_activity};
  watch.begin_work();
  return call();
}

} // namespace caucus::backups
