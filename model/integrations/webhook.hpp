// Outgoing webhooks, which either receive the event feed over HTTP or moderate
// messages.
#pragma once

#include "model/accounts/key_grant.hpp"
#include "model/ids.hpp"
#include "model/integrations/check.hpp"
#include "model/time.hpp"
#include "support/version_marks.hpp"

#include <optional>
#include <string>
#include <vector>

namespace caucus {

/// A webhook definition. One cluster-wide setting holds all webhooks, by name.
struct webhook {
  std::string name{};
  std::string url{};
  std::vector<std::string> types{}; // event types; empty: all
  // If empty, the webhook receives events for all conversations and users.
  std::vector<conv_id> conversations{};
  /// The request signing secret, `whsec_...`. After a rotation, the previous
  /// secrets follow, separated by spaces.
  std::string secret{};
  /// The API keys that set `url` or `secret`. The last one owns the webhook. If
  /// there is none, or its name is empty, the cluster owns the webhook.
  key_list provenance{};
  // Set for moderation webhooks, which receive no feed events.
  std::optional<check_policy> check{};
  bool is_encrypted = false; // `secret` is encrypted with `token.key`
  /// Which secret of the owner's API key defined the webhook last, or 0. See
  /// `service_key::is_valid_at`.
  std::uint64_t owner_secret = 0;

  static constexpr std::tuple added_fields{
    added_field{&webhook::is_encrypted, 3},
    added_field{&webhook::owner_secret, 6}};

  bool operator==(const webhook&) const = default;
};

inline constexpr const char* unreadable_secret_text
  = "the webhook's secret was encrypted with a different token.key; restore "
    "that file, or run `caucus admin webhook rotate`";

/// A webhook's position in the event feed. Stored in a separate setting,
/// because it changes often.
struct webhook_progress {
  std::string cursor{};
  unix_ms caught_up_ms = 0; // when the webhook last had no backlog

  bool operator==(const webhook_progress&) const = default;
};

inline constexpr std::string_view setting_webhooks = "webhooks";
/// The progress of a webhook is stored in the setting `webhook/NAME`.
inline constexpr std::string_view setting_webhook_prefix = "webhook/";

/// A webhook's state, as reported to operators and backends.
struct webhook_status {
  webhook definition;
  unix_ms caught_up_ms = 0;
  std::string error{}; // the last request's error; empty on success
  std::uint32_t old_secrets = 0;

  static constexpr std::tuple added_fields{
    added_field{&webhook_status::old_secrets, 3}};
};

enum class webhook_op : std::uint8_t {
  list = 0,
  put = 1, // creates or updates the webhook
  remove = 2,
  rewind = 3,      // redelivers all events since `to_ms`
  read_checks = 4, // internal: lists moderation webhooks with secrets
  rotate = 5,      // adds a new secret
  retire = 6,      // deletes the previous secrets
  last = retire,
};

constexpr auto added_values(webhook_op) {
  return std::array{added_value{webhook_op::rotate, 3},
                    added_value{webhook_op::retire, 3}};
}

/// A webhook management request from an operator or a backend.
struct webhook_call {
  webhook_op op = webhook_op::list;
  webhook definition{}; // all operations except `put` use only the name
  unix_ms to_ms = 0;
};

/// The response to any webhook management request: a list of all webhooks.
/// Secrets are omitted unless newly generated.
struct webhook_response {
  std::vector<webhook_status> webhooks{};
};

} // namespace caucus
