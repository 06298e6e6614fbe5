// Webhooks: programs that get the event feed as HTTP requests, or check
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

/// One webhook. A setting of the control group lists all of them, by name.
struct webhook {
  std::string name{};
  std::string url{};
  std::vector<std::string> types{};     // names of events; empty: all
  std::vector<conv_id> conversations{}; // empty: all, and events of users
  /// Signs the requests: `whsec_...`. After a rotation, the old secrets follow,
  /// each after a space.
  std::string secret{};
  key_list provenance{};               // they made its `url` or its `secret`
  std::optional<check_policy> check{}; // a check gets no events
  bool is_encrypted = false;           // `secret`, with `token.key`

  static constexpr std::tuple added_fields{
    added_field{&webhook::is_encrypted, 3}};

  bool operator==(const webhook&) const = default;
};

inline constexpr const char* unreadable_secret_text
  = "the webhook's secret was encrypted with a different token.key; restore "
    "that file, or run `caucus admin webhook rotate`";

/// How much of the feed a webhook has received. A setting of its own, because
/// it changes often.
struct webhook_progress {
  std::string cursor{};
  unix_ms caught_up_ms = 0; // when it last had everything

  bool operator==(const webhook_progress&) const = default;
};

inline constexpr std::string_view setting_webhooks = "webhooks";
/// The progress of a webhook is stored in the setting `webhook/NAME`.
inline constexpr std::string_view setting_webhook_prefix = "webhook/";

/// What an operator or a back end sees.
struct webhook_status {
  webhook definition;
  unix_ms caught_up_ms = 0;
  std::string error{}; // of the last request; empty: it succeeded
  std::uint32_t old_secrets = 0;

  static constexpr std::tuple added_fields{
    added_field{&webhook_status::old_secrets, 3}};
};

enum class webhook_op : std::uint8_t {
  list = 0,
  put = 1, // creates the webhook, or changes it
  remove = 2,
  rewind = 3,      // sends all events since `to_ms` again
  read_checks = 4, // for the checker: lists the checks, with their secrets
  rotate = 5,      // adds a new secret
  retire = 6,      // drops the old ones
  last = retire,
};

constexpr auto added_values(webhook_op) {
  return std::array{added_value{webhook_op::rotate, 3},
                    added_value{webhook_op::retire, 3}};
}

/// A request of an operator or a back end.
struct webhook_call {
  webhook_op op = webhook_op::list;
  webhook definition{}; // only `put` needs more than the name
  unix_ms to_ms = 0;
};

/// All webhooks after the request. Only a new secret is shown.
struct webhook_answer {
  std::vector<webhook_status> webhooks{};
};

} // namespace caucus
