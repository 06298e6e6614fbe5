// Decides what a replica still accepts when the node's disk is nearly full.
#pragma once

#include "actors/type_ids.hpp"
#include "cluster/disk_judge.hpp"
#include "model/command.hpp"
#include "model/limits.hpp"
#include "model/time.hpp"
#include "model/webhook.hpp"

#include <caf/error.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <variant>

namespace caucus {

/// Plain class: time is an argument. `alone`: there is no other replica.
class full_disk {
public:
  /// Why the encoded command is refused. No error: it is accepted.
  [[nodiscard]] caf::error accept(disk_room room, std::string_view encoded,
                                  bool alone, mono_ms now) {
    if (room == disk_room::reserve
        || (room == disk_room::low && !takes_no_room(encoded)))
      return refuse(alone, now);
    refuses_since_.reset();
    return {};
  }

  /// First `unavailable`: the caller retries, and a new leader may have room.
  /// Later `overloaded`: the client is told at once.
  [[nodiscard]] caf::error refuse(bool alone, mono_ms now) {
    if (!refuses_since_)
      refuses_since_ = now;
    const bool is_final
      = alone || now - *refuses_since_ >= in_ms(limits::hand_over_time);
    return caf::make_error(
      is_final ? errc::overloaded : errc::unavailable,
      std::string{"The server's disk is nearly full: nothing was written."});
  }

private:
  /// Whether a command only replaces a small row. These work on a nearly full
  /// disk too: people must be able to revoke a token or to become invisible.
  static bool takes_no_room(std::string_view encoded) {
    const auto command = decode_command(encoded);
    // A controller repeats the cluster's id before it can remove a key. A new
    // webhook fails earlier, when its progress is stored.
    if (const auto* setting
        = command ? std::get_if<set_setting>(&*command) : nullptr)
      return setting->value.empty() || setting->name == setting_cluster_id
             || setting->name == setting_webhooks;
    return command
           && (std::holds_alternative<end_tokens>(*command)
               || std::holds_alternative<set_password>(*command)
               || std::holds_alternative<grant_tokens>(*command)
               || std::holds_alternative<fence_key>(*command)
               || std::holds_alternative<revoke_grants>(*command)
               || std::holds_alternative<choose_status>(*command)
               || std::holds_alternative<advance_job>(*command)
               || std::holds_alternative<start_purge>(*command)
               || std::holds_alternative<set_last_seen>(*command));
  }

  std::optional<mono_ms> refuses_since_;
};

} // namespace caucus
