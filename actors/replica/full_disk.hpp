// Decides what a leader still accepts when disks are nearly full.
#pragma once

#include "actors/messages/type_ids.hpp"
#include "cluster/disk_health.hpp"
#include "model/limits.hpp"
#include "model/log/command.hpp"
#include "model/time.hpp"

#include <caf/error.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace caucus {

/// Admission control for a nearly full disk. In both methods, `alone` means
/// that the Raft group has no other replica.
class full_disk {
public:
  /// Returns an error if the encoded command must be rejected.
  [[nodiscard]] caf::error accept(disk_space_level space_level,
                                  std::string_view encoded, bool alone,
                                  mono_ms now) {
    if (space_level == disk_space_level::exhausted
        || (space_level != disk_space_level::enough
            && !needs_no_space(encoded)))
      return reject(alone, now);
    rejects_since_.reset();
    return {};
  }

  /// Rejects a command for lack of disk space. Returns `unavailable` at first,
  /// so that the caller retries while leadership moves to a node with free
  /// space. If no transfer happens in time, or none is possible, returns
  /// `overloaded`, which goes straight to the client.
  [[nodiscard]] caf::error reject(bool alone, mono_ms now) {
    if (!rejects_since_)
      rejects_since_ = now;
    const bool is_final
      = alone
        || now - *rejects_since_ >= in_ms(limits::leadership_transfer_timeout);
    return caf::make_error(
      is_final ? errc::overloaded : errc::unavailable,
      std::string{"The server's disk is nearly full: nothing was written."});
  }

private:
  static bool needs_no_space(std::string_view encoded) {
    const auto command = decode_command(encoded);
    return command && works_on_full_disk(*command);
  }

  std::optional<mono_ms> rejects_since_;
};

} // namespace caucus
